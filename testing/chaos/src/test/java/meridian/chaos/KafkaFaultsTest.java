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
class KafkaFaultsTest {
    private static final List<Fault> FAULTS =
            List.of(Faults.CUT_LEADER, Faults.LOSE_FOLDER, Faults.FULL_DISK, Faults.POWER_LOSS_ALL);

    @Test
    void acknowledged_messages_survive_once_and_in_order() {
        Path report = new ShortRun("kafka", List.of(WorkloadKind.LOG), FAULTS).run();
        assertThat(Folders.read(report.resolve("summary.txt"))).contains("rounds: 1, violations: 0");
    }
}
