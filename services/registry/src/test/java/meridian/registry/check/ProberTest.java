package meridian.registry.check;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import meridian.base.Machine;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.CheckDefinition;
import meridian.registry.catalog.Health;
import meridian.registry.catalog.Probe;
import meridian.server.PrivateNetwork;
import meridian.server.Tasks;
import meridian.server.sandbox.SandboxConfig;
import meridian.server.sandbox.Sandboxes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProberTest {
    private final Path file;

    ProberTest(@TempDir Path folder) {
        this.file = folder.resolve("written");
    }

    private Observation run(boolean enabled, long timeoutMillis, String... command) {
        Prober prober = new Prober(
                new CheckConfig(enabled, Optional.empty(), 1, List.of()),
                Machine.ticker(),
                new Sandboxes(SandboxConfig.DEFAULT, file.resolveSibling("sandbox"), List.of()),
                PrivateNetwork.NONE,
                () -> {
                    throw new AssertionError("A script needs no catalog.");
                });
        return prober.probe(new CheckDefinition(
                new Probe.Script(List.of(command)), 0, timeoutMillis, 0, CheckDefinition.Thresholds.NONE));
    }

    @Test
    void a_stored_script_does_not_run_once_scripts_are_disabled() {
        assertThat(run(false, 60_000, "true")).isEqualTo(Observation.of(Health.CRITICAL, CheckConfig.SCRIPTS_DISABLED));
    }

    @Test
    void a_script_that_hangs_is_killed_with_its_children() {
        String marker = "600." + ProcessHandle.current().pid();
        Supplier<List<ProcessHandle>> sleepers = () -> ProcessHandle.allProcesses()
                .filter(each -> each.info().commandLine().orElse("").endsWith("sleep " + marker))
                .toList();
        CompletableFuture<Observation> result =
                Tasks.supply(() -> run(true, 10_000, "sh", "-c", "sleep $0 & wait", marker));
        await(1, () -> sleepers.get().size());

        assertThat(result.join().output()).endsWith("timed out after 10000 ms");
        await(List.of(), sleepers);
    }

    @Test
    void much_output_does_not_block_a_script() {
        Observation result = run(true, 60_000, "sh", "-c", "seq 200000; exit 1");

        assertThat(result.status()).isEqualTo(Health.WARNING);
        assertThat(result.output()).hasSizeLessThanOrEqualTo(Check.OUTPUT_MAX);
    }

    @Test
    void a_missing_program_is_critical() {
        assertThat(run(true, 60_000, file.toString()).status()).isEqualTo(Health.CRITICAL);
    }
}
