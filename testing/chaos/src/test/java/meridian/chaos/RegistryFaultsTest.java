package meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import meridian.chaos.base.Folders;
import meridian.chaos.fault.Fault;
import meridian.chaos.fault.Faults;
import meridian.chaos.load.WorkloadKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
@Tag("process")
class RegistryFaultsTest {
    @Test
    void dead_instances_are_removed_and_nothing_healthy_is_declared_dead() {
        List<Fault> faults = Stream.concat(
                        Faults.SUSTAINED.stream(),
                        Stream.of(Faults.PAUSE_LEADER_LONG, Faults.KILL_LEADER, Faults.LOSE_FOLDER))
                .toList();
        Path report = new ShortRun("registry", List.of(WorkloadKind.REGISTRY), faults).run();
        assertThat(Folders.read(report.resolve("summary.txt"))).contains("rounds: 1, violations: 0");
    }
}
