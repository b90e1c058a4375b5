package meridian.edge.journal;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.base.Machine;
import meridian.edge.request.Client;
import meridian.edge.telemetry.AccessLog;
import meridian.edge.telemetry.AccessLogConfig;
import meridian.edge.telemetry.Entry;
import meridian.edge.telemetry.RelayEntry;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(10)
class FullDiskTest {
    private static final Path FILE = Path.of("/logs/access.log");
    private static final Path ASIDE = Path.of("/logs/access.log.1");
    private static final Client CLIENT =
            new Client(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), false, Optional.empty());

    private final SimulatedDisk disk = new SimulatedDisk(new SeededRandomness(1));

    private static Entry entry(String route) {
        return new RelayEntry(CLIENT, route, "db", null, 200, 0, 0, 0, Entry.Result.COMPLETE);
    }

    private List<String> lines(Path file) {
        return new String(disk.read(file), StandardCharsets.UTF_8).lines().toList();
    }

    /** Until the test times out and is interrupted. */
    @Test
    void the_log_resumes_when_space_is_free_and_reports_dropped_lines() {
        // There is space for one line, and for a note about the dropped lines.
        AccessLogConfig config = new AccessLogConfig(FILE, AccessLogConfig.Format.JSON, 300, 2, 10);
        try (AccessLog log = AccessLog.open(config, disk, Machine.clock())) {
            log.ended(entry("first"));
            await(true, () -> disk.size(FILE) > 0);
            disk.fail(SimulatedDisk.Action.CREATE, FILE::equals, 1);
            disk.fail(SimulatedDisk.Action.WRITE, _ -> true, 1);
            log.ended(entry("second"));
            await(true, () -> disk.exists(ASIDE));
            log.ended(entry("third"));
        }
        assertThat(lines(ASIDE)).first().asString().contains("first");
        assertThat(lines(FILE))
                .hasSize(2)
                .contains("{\"lost\":1}")
                .anySatisfy(line -> assertThat(line).contains("third"));
    }
}
