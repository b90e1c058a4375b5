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
class FilesAndPaxosFaultsTest {
    private static final List<Fault> FAULTS = List.of(
            Faults.REGION_LOST, Faults.REGION_ONE_WAY, Faults.PAUSE_LEADER, Faults.CUT_LEADER, Faults.LOSE_FOLDER);

    @Test
    void objects_and_registers_are_linearizable_and_regain_their_replicas() {
        Path report = new ShortRun("files", List.of(WorkloadKind.FILES, WorkloadKind.PAXOS), FAULTS).run();
        assertThat(Folders.read(report.resolve("summary.txt"))).contains("rounds: 1, violations: 0");
    }
}
