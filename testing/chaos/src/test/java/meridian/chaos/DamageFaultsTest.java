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
import meridian.chaos.fault.ClonedMachine;
import meridian.chaos.fault.Fault;
import meridian.chaos.fault.Faults;
import meridian.chaos.fault.Injection;
import meridian.chaos.load.WorkloadKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
@Tag("process")
class DamageFaultsTest {
    private static final String LOSS = "acknowledged writes are present? was acknowledged at";
    private static final Duration WRITING = Duration.ofSeconds(3);

    @Test
    void a_damaged_leader_repairs_itself_also_during_other_faults() {
        List<Fault> faults =
                Stream.concat(Faults.DAMAGE.stream(), Faults.OVERLAPS.stream()).toList();

        Path report = new ShortRun("damage", List.of(WorkloadKind.KV, WorkloadKind.SQL), faults).run();

        assertThat(Folders.read(report.resolve("summary.txt"))).contains("rounds: 1, violations: 0");
    }

    @Test
    void a_clone_refuses_to_run() {
        Path report = new ShortRun("clone", List.of(WorkloadKind.KV), List.of(Faults.CLONE)).run();

        assertThat(Folders.read(report.resolve("summary.txt"))).contains("rounds: 1, violations: 0");
    }

    @Test
    void the_loss_is_detected_if_all_disks_are_reverted() {
        assertThatThrownBy(canary("revert-all", DamageFaultsTest::revertAll)::run)
                .hasMessageContaining(LOSS);
    }

    @Test
    void the_loss_is_detected_if_faults_overlap_on_both_nodes_that_have_a_write() {
        assertThatThrownBy(canary("overlap-both", DamageFaultsTest::loseBothCopies)::run)
                .hasMessageContaining(LOSS);
    }

    @Test
    void a_clone_that_has_taken_the_place_of_its_original_is_detected() {
        assertThatThrownBy(canary("clone-first", DamageFaultsTest::startCloneAlone)::run)
                .hasMessageContaining("was not refused");
    }

    /** No cluster can withstand a canary, so the run has to fail. */
    private static ShortRun canary(String name, Injection injection) {
        return new ShortRun(
                name, List.of(WorkloadKind.KV), List.of(new Fault("canary", name, 1, name, Set.of(), injection)));
    }

    /** The cluster survives each of these three faults alone. */
    private static String loseBothCopies(FaultContext scene) {
        NodeProcess reverted = scene.nodes().get(0);
        NodeProcess wiped = scene.nodes().get(1);
        NodeProcess behind = scene.nodes().get(2);
        reverted.kill();
        reverted.takeSnapshot();
        scene.cluster().calm();
        behind.kill();
        scene.awaitWrite(List.of(reverted, wiped));
        Threads.sleep(WRITING);
        scene.nodes().forEach(NodeProcess::kill);
        reverted.revertToSnapshot();
        wiped.wipe();
        return "one node behind, one reverted and one wiped";
    }

    private static String startCloneAlone(FaultContext scene) {
        NodeProcess original = scene.any();
        NodeProcess clone = ClonedMachine.copy(scene, original);
        original.kill();
        ClonedMachine.requireRefusal(clone);
        return original.id().name();
    }

    private static String revertAll(FaultContext scene) {
        restartAll(scene, NodeProcess::takeSnapshot);
        Threads.sleep(WRITING);
        restartAll(scene, NodeProcess::revertToSnapshot);
        return "all";
    }

    private static void restartAll(FaultContext scene, Consumer<NodeProcess> meanwhile) {
        scene.nodes().forEach(NodeProcess::kill);
        scene.nodes().forEach(meanwhile);
        scene.cluster().calm();
    }
}
