package meridian.testcluster;

import static meridian.testkit.Await.await;
import static meridian.testkit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import meridian.base.Machine;
import meridian.component.ComponentStatus;
import meridian.component.Problem;
import meridian.testkit.OlderCopy;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Only the records of times are reverted, so no log shows a loss. */
@Tag("node")
@Timeout(120)
class RevertedDisksTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.start(3);

    private Optional<ComponentStatus> report(int node) {
        return Optional.ofNullable(cluster.node(node).report().statuses().get("reverted"));
    }

    /** Returns a copy of the node's record, which n3 then learns to be outdated. */
    private OlderCopy copyAndRestart(int node) {
        String name = "reverted/n" + (node + 1);
        OlderCopy older = OlderCopy.take(
                cluster.dataFolder(node).resolve("reverted"), cluster.home().resolve("older-" + node));
        cluster.restart(node);
        Path recorded = cluster.dataFolder(2).resolve(name);
        byte[] latest = Machine.disk().read(cluster.dataFolder(node).resolve(name));
        until(
                "n3 has its time",
                () -> Machine.disk().exists(recorded)
                        && Arrays.equals(Machine.disk().read(recorded), latest));
        return older;
    }

    @Test
    void the_other_nodes_report_a_reverted_disk_and_a_reverted_majority_is_critical() {
        OlderCopy first = copyAndRestart(0);
        OlderCopy second = copyAndRestart(1);
        assertThat(report(2)).isEmpty();

        cluster.stop(0);
        first.revert();
        cluster.start();

        ComponentStatus one =
                await("a report", () -> report(2), Optional::isPresent).orElseThrow();
        assertThat(one.state()).isEqualTo(ComponentStatus.State.READY);
        assertThat(one.problems()).map(Problem::title).containsExactly("The disk of n1 has returned to an older state");

        cluster.stop(1);
        second.revert();
        cluster.start();

        await(ComponentStatus.State.DEGRADED, () -> report(2).orElseThrow().state());
        assertThat(report(2).orElseThrow().problems().getFirst().text()).contains("acknowledged writes may be lost");
    }
}
