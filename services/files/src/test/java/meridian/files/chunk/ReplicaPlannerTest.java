package meridian.files.chunk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Site;
import org.junit.jupiter.api.Test;

class ReplicaPlannerTest {
    private static final int BLOBS = 1000;

    /** Returns how many new blobs the first node gets. */
    private static long share(List<String> regions, long... free) {
        List<ClusterMember> members = IntStream.range(0, free.length)
                .mapToObj(i -> new ClusterMember(
                        new Site(new NodeId("n" + i), regions.get(i), Site.NO_ZONE),
                        ClusterMember.Liveness.ALIVE,
                        false,
                        Optional.empty()))
                .toList();
        ReplicaPlanner planner = new ReplicaPlanner(
                members,
                IntStream.range(0, free.length)
                        .boxed()
                        .collect(Collectors.toMap(i -> members.get(i).node(), i -> free[i] << 30)));
        return IntStream.range(0, BLOBS)
                .filter(i -> planner.targets(new BlobId(Uid.NONE, 1, 1, i), "").contains(new NodeId("n0")))
                .count();
    }

    @Test
    void the_nodes_of_a_region_share_its_replicas_by_free_space() {
        assertThat(share(List.of("eu", "eu", "us", "ap"), 10, 30, 20, 20)).isBetween(200L, 300L);
    }

    @Test
    void a_full_node_gets_nothing() {
        assertThat(share(List.of("eu", "eu", "eu", "eu"), 0, 1, 1, 1)).isZero();
    }

    @Test
    void regions_come_before_free_space() {
        assertThat(share(List.of("ap", "eu", "eu", "us"), 1, 100, 100, 100)).isEqualTo(BLOBS);
    }
}
