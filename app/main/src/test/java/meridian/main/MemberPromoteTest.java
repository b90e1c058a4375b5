package meridian.main;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import meridian.raft.Member;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("node")
class MemberPromoteTest {
    @Test
    void a_member_that_was_added_as_a_learner_votes_once_it_is_promoted() {
        try (TestCluster cluster =
                TestCluster.ofSize(1).with(ClusterCommands.REQUIRED).start()) {
            cluster.add(true);
            assertThat(Member.voters(cluster.node(0).store().group().members())).hasSize(1);

            assertThat(await(
                            "the learner to catch up",
                            () -> new ClusterCommands(cluster).run("member promote n2"),
                            output -> !output.contains("in sync")))
                    .doesNotContain("not added as a learner");

            await(
                    2,
                    () -> Member.voters(cluster.node(0).store().group().members())
                            .size());
        }
    }
}
