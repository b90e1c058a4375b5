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

@Tag("process")
@Tag("long")
class MachineFaultsTest {
    private static final List<Fault> OF_ONE_MACHINE = List.of(
            Faults.LOSE_PACKETS,
            Faults.SLOW_CPU,
            Faults.FULL_DISK,
            Faults.STUCK_DISK,
            Faults.FAILING_DISK,
            Faults.CLOCK_JUMP,
            Faults.CLOCK_DRIFT);

    @Test
    void the_cluster_tolerates_faults_of_one_machine() {
        Path report = new ShortRun("machine", WorkloadKind.usual(), OF_ONE_MACHINE).run();
        assertThat(Folders.read(report.resolve("summary.txt"))).contains("rounds: 1, violations: 0");
    }
}
