package meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.chaos.base.Folders;
import meridian.chaos.host.Command;
import meridian.chaos.host.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Validates the shipped Prometheus and Grafana files with promtool. */
@Tag("process")
class MonitoringFilesTest {
    private static final Path OPS = Product.installed().home().resolve("ops");
    private static final Duration MAX = Duration.ofMinutes(5);

    @Test
    void prometheus_accepts_the_examples() {
        promtool("check", "config", "prometheus.yaml");
        // The certificates that it names are on others' machines.
        promtool("check", "config", "--syntax-only", "prometheus-tls.yaml");
    }

    @Test
    void each_alert_fires_for_its_fault_and_no_other() {
        List<Path> files = Stream.of("ops", "services", "examples")
                .flatMap(folder ->
                        Folders.find(
                                OPS.resolveSibling(folder),
                                file -> file.toString().endsWith(".tests.yaml"))
                                .stream())
                .toList();
        files.forEach(
                file -> assertThat(promtool("test", "rules", file.toString())).contains("SUCCESS"));
        String tests = files.stream().map(Folders::read).collect(Collectors.joining());
        String guide = Folders.read(OPS.resolveSibling("docs").resolve("reference/alerts.md"));
        Folders.read(OPS.resolve("prometheus/meridian.rules.yaml"))
                .lines()
                .filter(line -> line.contains("- alert: "))
                .map(line -> line.replace("- alert: ", "").strip())
                .forEach(alert -> {
                    assertThat(tests).contains("alertname=\"" + alert + "\"");
                    assertThat(guide).contains("| " + alert + " |");
                });
    }

    @Test
    void the_rules_and_dashboards_are_what_their_script_makes(@TempDir Path created) {
        Needs.program("python3", "python3");
        new Command(List.of("python3", OPS.resolve("make.py").toString(), created.toString()), "", MAX).run();
        List<Path> dashboards = Folders.find(created, Files::isRegularFile);
        assertThat(dashboards)
                .isNotEmpty()
                .allSatisfy(dashboard -> assertThat(Folders.read(OPS.resolveSibling(created.relativize(dashboard))))
                        .isEqualTo(Folders.read(dashboard)));
    }

    private static String promtool(String... arguments) {
        Needs.program("promtool", "prometheus");
        List<String> line = new ArrayList<>(List.of("promtool"));
        line.addAll(List.of(arguments));
        line.set(
                line.size() - 1,
                OPS.resolve("prometheus").resolve(line.getLast()).toString());
        return new Command(line, "", MAX).run();
    }
}
