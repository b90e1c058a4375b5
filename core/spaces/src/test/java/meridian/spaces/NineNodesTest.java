package meridian.spaces;

import static org.assertj.core.api.Assertions.assertThat;

import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.spaces.catalogue.SystemVoters;
import meridian.store.RangeQuery;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("node")
@Tag("long")
@Timeout(400)
class NineNodesTest {
    private static GroupStatus awaitVoters(TestCluster cluster) {
        return new TestSpaces(cluster, cluster.runningNodes().getFirst())
                .awaitStatus(
                        Spaces.DEFAULT,
                        space -> space.group().nodes(GroupStatus.Replica::voter).size() == SystemVoters.MAX
                                && space.group().spareVoters() == 2
                                && space.group().survivesAnyRegion()
                                && !space.group().leader().isEmpty())
                .group();
    }

    @Test
    void five_vote_in_the_default_group_and_two_lost_voters_are_replaced_in_turn() {
        try (TestCluster cluster = TestCluster.inRegions("eu", "eu", "eu", "us", "us", "us", "ap", "ap", "ap")
                .with(new SpacesComponent())
                .settings("spaces: {replace-after: 5s}\ncluster: {dead-after: 2s}")
                .start()) {
            for (int loss = 0; loss < 2; loss++) {
                String leader = awaitVoters(cluster).leader();
                cluster.kill(Integer.parseInt(leader.substring(1)) - 1);

                assertThat(awaitVoters(cluster).nodes(GroupStatus.Replica::voter))
                        .doesNotContain(leader);
                for (int node : cluster.runningNodes()) {
                    TestSpaces.put(cluster.node(node).store(), Bytes.EMPTY, loss + "/" + node);
                }
            }

            cluster.stop();
            cluster.start();

            awaitVoters(cluster);
            for (int node : cluster.runningNodes()) {
                assertThat(TestSpaces.done(() -> cluster.node(node).store().read(RangeQuery.of(KeyRange.ALL)))
                                .count())
                        .isEqualTo(8 + 7);
            }
        }
    }
}
