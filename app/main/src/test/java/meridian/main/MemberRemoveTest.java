package meridian.main;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import meridian.cluster.ClusterMember;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Spaces that depend on the member's vote. Each component's own handover is in its contract test. */
@Tag("node")
@Timeout(180)
class MemberRemoveTest {
    @Test
    void a_space_with_one_voter_moves_and_one_that_cannot_prevents_the_removal() {
        try (TestCluster cluster = TestCluster.inRegions("eu", "eu", "us")
                .with(ClusterCommands.REQUIRED)
                .start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            for (String space : List.of("solo --home eu", "registers --home eu --kind paxos", "far --home us")) {
                commands.done("space create " + space + " --survive none");
                commands.done("kv put k v --space " + space.split(" ", -1)[0]);
            }
            assertThat(commands.fails("member remove n3")).contains("Space far would have no majority without n3");
            assertThat(cluster.node(0).cluster().nodes(ClusterMember::draining)).isEmpty();

            cluster.remove(
                    0, () -> commands.done("member remove n1 --endpoints 127.0.0.1:" + cluster.port(1, "client")));
            for (String space : List.of("solo", "registers", "far")) {
                assertThat(commands.done("kv get k --space " + space)).contains("v");
            }
        }
    }

    @Test
    void the_other_nodes_stop_dialling_a_removed_member() {
        try (TestCluster cluster =
                TestCluster.ofSize(3).with(ClusterCommands.REQUIRED).start()) {
            cluster.remove(2, () -> new ClusterCommands(cluster).done("member remove n3"));
            // Its configuration still lists the member.
            cluster.restart(1);

            await(List.of("n2"), () -> peersOf(cluster, 0));
            await(List.of("n1"), () -> peersOf(cluster, 1));
        }
    }

    private static List<String> peersOf(TestCluster cluster, int node) {
        return cluster.node(node).links().links().stream()
                .map(link -> link.peer().name())
                .toList();
    }
}
