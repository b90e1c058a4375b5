package meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.chaos.base.Folders;
import meridian.chaos.base.Threads;
import meridian.chaos.fault.Fault;
import meridian.chaos.fault.Faults;
import meridian.chaos.load.WorkloadKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
@Tag("process")
class DamageFaultsTest {
    private static final Fault REVERT_ALL = new Fault(
            "damage",
            "revert-all",
            1,
            "all disks reverted to an older snapshot",
            Set.of(),
            DamageFaultsTest::revertAll);

    @Test
    void a_damaged_leader_repairs_itself_also_during_other_faults() {
        List<Fault> faults =
                Stream.concat(Faults.DAMAGE.stream(), Faults.OVERLAPS.stream()).toList();

        Path report = new ShortRun("damage", List.of(WorkloadKind.KV, WorkloadKind.SQL), faults).run();

        assertThat(Folders.read(report.resolve("summary.txt"))).contains("rounds: 1, violations: 0");
    }

    /** This is the canary: nothing can repair it, so the checker has to find the loss. */
    @Test
    void the_loss_is_detected_if_all_disks_are_reverted() {
        ShortRun run = new ShortRun("revert-all", List.of(WorkloadKind.KV), List.of(REVERT_ALL));

        assertThatThrownBy(run::run).hasMessageContaining("acknowledged writes are present? was acknowledged at");
    }

    private static String revertAll(FaultContext scene) {
        restartAll(scene, NodeProcess::takeSnapshot);
        Threads.sleep(Duration.ofSeconds(3));
        restartAll(scene, NodeProcess::revertToSnapshot);
        return "all";
    }

    private static void restartAll(FaultContext scene, Consumer<NodeProcess> meanwhile) {
        scene.nodes().forEach(NodeProcess::kill);
        scene.nodes().forEach(meanwhile);
        scene.cluster().calm();
    }
}
