package meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import meridian.chaos.base.Folders;
import meridian.chaos.fault.Fault;
import meridian.chaos.fault.Faults;
import meridian.chaos.load.WorkloadKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
@Tag("process")
class CdnFaultsTest {
    private static final List<Fault> FAULTS =
            List.of(Faults.KILL_LEADER, Faults.PAUSE_LEADER, Faults.CUT_LEADER, Faults.LOSE_FOLDER, Faults.KILL_ALL);

    @Test
    void no_gateway_serves_a_purged_response() {
        Path report = new ShortRun("cdn", List.of(WorkloadKind.CDN), FAULTS).run();
        assertThat(Folders.read(report.resolve("summary.txt"))).contains("rounds: 1, violations: 0");
    }
}
