package meridian.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import meridian.base.NodeId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Elections without a timeout: these groups' election timeout is ten minutes. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("node")
class FastFailoverTest {
    @TempDir
    Path folder;

    @Test
    void a_starting_group_has_a_leader_as_soon_as_a_majority_is_up() {
        try (Cluster cluster = new Cluster(folder, 3)) {
            cluster.disableElectionTimeouts();
            cluster.startAll();
            cluster.write(cluster.leader(), "founded");
            List.copyOf(cluster.nodes.values()).forEach(cluster::stop);
            cluster.start("n3");
            cluster.start("n2");
            cluster.write(cluster.leader(), "two of three");
        }
    }

    @Test
    void a_starting_node_agrees_to_no_election_before_it_can_vote() {
        try (Cluster cluster = new Cluster(folder, 2)) {
            cluster.disableElectionTimeouts();
            cluster.startAll();
            cluster.leader();
            List.copyOf(cluster.nodes.values()).forEach(cluster::stop);
            cluster.start("n1");
            NodeId slow = new NodeId("n2");
            cluster.switchboard.beforeServing(RaftServices.VOTE, () -> {
                int before = cluster.switchboard.sent(RaftServices.SUCCEED, slow);
                Cluster.await(
                        "n1 has acted on a response",
                        () -> cluster.switchboard.sent(RaftServices.SUCCEED, slow) >= before + 2);
            });
            cluster.start(slow.name());
            cluster.write(cluster.leader(), "both are up");
        }
    }

    @Test
    void a_leader_whose_process_has_exited_is_replaced_without_a_timeout() {
        try (Cluster cluster = new Cluster(folder, 5)) {
            cluster.disableElectionTimeouts();
            cluster.startAll();
            Cluster.Node first = cluster.leader();
            cluster.write(first, "before");
            cluster.awaitSame();
            cluster.stop(first);
            cluster.write(cluster.follower(), "after");
            cluster.awaitSame();
            cluster.stop(cluster.leader());
            cluster.write(cluster.leader(), "with three of five");
        }
    }

    @Test
    void a_returning_node_does_not_disrupt_the_leader() {
        try (Cluster cluster = new Cluster(folder, 3)) {
            cluster.disableElectionTimeouts();
            cluster.startAll();
            Cluster.Node leader = cluster.leader();
            long term = leader.replicator.status().term();
            Cluster.Node follower = cluster.follower();
            cluster.stop(follower);
            cluster.write(leader, "without it");
            cluster.start(follower.member.node().name());
            cluster.awaitSame();
            assertThat(leader.replicator.status().term()).isEqualTo(term);
        }
    }
}
