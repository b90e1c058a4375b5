package meridian.main;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.component.NodeContext;
import meridian.raft.Member;
import meridian.registry.lookup.Topology;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster with members that do not vote in the default group. */
@Tag("node")
@Tag("long")
@Timeout(300)
class SevenNodesTest {

    @AutoClose
    private final TestCluster cluster =
            TestCluster.ofSize(7).with(ClusterCommands.REQUIRED).start();

    private final ClusterCommands commands = new ClusterCommands(cluster);

    /** Returns the indexes of the nodes that vote, or of those that do not, once there are five voters. */
    private List<Integer> nodes(boolean voting) {
        Set<NodeId> voters = await(
                "five voters",
                () -> Member.voters(cluster.node(0).store().group().members()),
                found -> found.size() == 5);
        return cluster.runningNodes().stream()
                .filter(node -> voters.contains(cluster.node(node).links().self()) == voting)
                .toList();
    }

    @Test
    void a_sixth_voter_cannot_be_promoted() {
        assertThat(commands.fails("member promote n" + (nodes(false).getLast() + 1)))
                .contains("the cluster decides whether it votes");
    }

    @Test
    void a_voter_is_replaced_before_it_is_removed() {
        int voter = nodes(true).getLast();

        cluster.remove(voter, () -> {
            commands.done("member remove n" + (voter + 1));
            assertThat(Member.voters(cluster.node(0).store().group().members()))
                    .hasSize(5)
                    .doesNotContain(new NodeId("n" + (voter + 1)));
        });
    }

    @Test
    void three_voters_are_not_cut_off_for_the_registry_although_most_members_are_down() {
        List<Integer> voters = nodes(true);
        NodeContext node = cluster.node(voters.getFirst());
        Topology topology =
                new Topology(node.cluster(), node.store(), node.environment().ticker());

        Stream.concat(nodes(false).stream(), voters.stream().skip(3)).forEach(cluster::stop);
        await(3, () -> node.cluster().nodes(ClusterMember::isAlive).size());

        topology.refresh();
        assertThat(topology.isCutOff()).isFalse();
    }
}
