package meridian.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import meridian.raft.Cluster.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Two candidates at the same time. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("node")
class ElectionTest {
    @TempDir
    Path folder;

    @Test
    void two_simultaneous_candidates_do_not_split_the_vote() {
        try (Cluster cluster = new Cluster(folder, 3)) {
            cluster.electsSlowly();
            cluster.startAll();
            Node gone = cluster.leader();
            cluster.write(gone, "line");
            cluster.awaitSame();
            long term = gone.replicator.status().term();
            Node first = cluster.follower();
            Node second = cluster.thirdBeside(gone, first);

            cluster.switchboard.hold(RaftServices.VOTE);
            cluster.switchboard.isolate(gone.member.node());
            Cluster.await(
                    "both stand",
                    () -> Stream.of(first, second)
                            .allMatch(node -> node.replicator.status().role() == Role.CANDIDATE));
            cluster.stop(gone);
            cluster.switchboard.heal();

            assertThat(cluster.leader().member).isEqualTo(first.member);
            assertThat(first.replicator.status().term()).isEqualTo(term + 1);
        }
    }

    @Test
    void the_tie_break_does_not_block_the_only_candidate_that_reaches_a_majority() {
        try (Cluster cluster = Cluster.started(folder, 3)) {
            Node gone = cluster.leader();
            cluster.write(gone, "line");
            cluster.awaitSame();
            Node first = cluster.follower();
            Node second = cluster.thirdBeside(gone, first);

            // The first node can respond, but its own vote requests get no response.
            cluster.switchboard.intercept(
                    second.member.node(), RaftServices.VOTE, _ -> (_, _) -> new CompletableFuture<>());
            cluster.switchboard.lose(RaftServices.VOTE);
            cluster.switchboard.isolate(gone.member.node());
            Cluster.await("the first stands", () -> first.replicator.status().role() == Role.CANDIDATE);
            cluster.stop(gone);
            cluster.switchboard.heal();

            assertThat(cluster.leader().member).isEqualTo(second.member);
        }
    }
}
