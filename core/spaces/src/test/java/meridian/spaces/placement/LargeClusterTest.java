package meridian.spaces.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.component.Problem;
import meridian.spaces.Spaces;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.CatalogueFormat;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.SystemVoters;
import meridian.spaces.health.Reports;
import meridian.spaces.health.SpaceHealth;
import meridian.store.apply.CatalogueRows;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many nodes and shards in a {@link ModelCluster}. */
class LargeClusterTest {
    /** This is longer than the detection of a loss, and than the planner's pass over all groups. */
    private static final int QUIET_ROUNDS = 60;

    private static final int ROUNDS_MAX = 3000;

    @Test
    void twelve_nodes_with_300_shards_settle_after_a_region_is_lost() {
        settlesAfterLoss(12, 300);
    }

    @Test
    @Tag("long")
    void a_hundred_nodes_with_10_000_shards_settle_after_a_region_is_lost() {
        settlesAfterLoss(100, 10_000);
    }

    private static void settlesAfterLoss(int nodes, int shards) {
        ModelCluster cluster = new ModelCluster(nodes, shards);
        settle(cluster);
        cluster.lose("r0");
        long missing = cluster.voting.values().stream()
                .flatMap(Set::stream)
                .filter(node -> !cluster.running.containsKey(node))
                .count();
        cluster.copies = 0;
        cluster.losesMessages = true;

        int rounds = settle(cluster);

        System.out.printf(
                "%d nodes, %d shards: %d replicas lost, %d copied, %d rounds%n",
                nodes, shards, missing, cluster.copies, rounds);
        assertThat(cluster.copies).isBetween(missing, missing * 11 / 10);
        cluster.voting.forEach((group, voters) -> {
            assertThat(voters).hasSize(group == 0 ? SystemVoters.MAX : 3).allMatch(cluster.running::containsKey);
            assertThat(voters.stream().map(cluster.catalogue::region).distinct())
                    .hasSize(3);
        });
        assertThat(cluster.catalogue.assigned()).allMatch(cluster.catalogue::isSettled);
        assertThat(Collections.max(cluster.catalogue.replicasByNode().values()))
                .isLessThan(3 * shards / cluster.running.size() * 11 / 10);
        cluster.running
                .values()
                .forEach(node -> assertThat(new SpaceHealth(cluster.catalogue, node.reports.received())
                                .leaders()
                                .size())
                        .isEqualTo(shards));
        isIdle(cluster);
    }

    private static int settle(ModelCluster cluster) {
        int round = 0;
        for (int quiet = 0; quiet < QUIET_ROUNDS; round++) {
            assertThat(round).as("it settles").isLessThan(ROUNDS_MAX);
            quiet = cluster.round() ? 0 : quiet + 1;
        }
        return round - QUIET_ROUNDS;
    }

    /** An idle node sends each other one an empty update per interval, however many replicas it has. */
    private static void isIdle(ModelCluster cluster) {
        cluster.losesMessages = false;
        LongStream.range(0, Reports.KEEP_ALIVE.toSeconds()).forEach(_ -> cluster.round());
        cluster.updates = 0;
        cluster.reportedReplicas = 0;

        LongStream.range(0, Reports.KEEP_ALIVE.toSeconds()).forEach(_ -> cluster.round());

        assertThat(cluster.updates).isEqualTo(cluster.running.size() * (cluster.running.size() - 1L));
        assertThat(cluster.reportedReplicas).isZero();
    }

    @Test
    void a_change_of_one_shard_writes_one_row() {
        Catalogue before = new ModelCluster(12, 1000).catalogue;
        Catalogue after = before.with(before.assigned().get(7).started());

        assertThat(new CatalogueRows(1, CatalogueFormat.rows(before)).changesTo(CatalogueFormat.rows(after)))
                .hasSize(1);
    }

    @Test
    void a_catalogue_that_is_written_in_steps_appears_with_the_last() {
        Catalogue large = new ModelCluster(12, 10_000).catalogue;
        List<SortedMap<Bytes, Bytes>> steps = CatalogueFormat.steps(CatalogueFormat.rows(large), 0);
        SortedMap<Bytes, Bytes> stored = new TreeMap<>();

        for (SortedMap<Bytes, Bytes> step : steps) {
            assertThat(CatalogueFormat.read(stored)).isEqualTo(Catalogue.decode(Bytes.EMPTY));
            stored.putAll(step);
        }

        assertThat(steps).hasSizeGreaterThan(2);
        assertThat(CatalogueFormat.read(stored)).isEqualTo(large);
    }

    @Test
    void doctor_names_each_limit_before_it_is_reached() {
        assertThat(problems(new ModelCluster(12, 300).catalogue)).isEmpty();
        assertThat(problems(new ModelCluster(4, 600).catalogue))
                .containsExactly("A node has 450 of at most 512 replicas");
        assertThat(problems(new ModelCluster(120, 9000).catalogue))
                .containsExactly(
                        "The cluster has 9000 of at most 10000 groups", "The cluster has 120 of at most 128 nodes");
    }

    private static Stream<String> problems(Catalogue catalogue) {
        return new SpaceLimits(ModelCluster.CONFIG, catalogue)
                .problems(new SpaceHealth(catalogue, Map.of())).stream().map(Problem::title);
    }

    @Test
    void the_space_of_the_objects_does_not_split_early() {
        assertThat(earlySplits("orders")).hasSize(1);
        assertThat(earlySplits(Spaces.INTERNAL + "files")).isEmpty();
    }

    private static List<Group> earlySplits(String space) {
        ModelCluster cluster = new ModelCluster(4, 1, space);
        settle(cluster);
        return cluster.planner.oversized(new SpaceHealth(
                cluster.catalogue,
                cluster.running.values().iterator().next().reports.received()));
    }
}
