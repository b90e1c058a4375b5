package meridian.kafka.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.cluster.Residency;
import meridian.cluster.ResidencyTable;
import meridian.cluster.Site;
import meridian.component.Topics;
import meridian.kafka.membership.Rack;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ReassignmentPlanTest {
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);

    @Test
    void the_broker_with_the_fewest_replicas_replaces_the_leaving_one() {
        ReassignmentPlan placement = new ReassignmentPlan(
                sites(Map.of(1, "a", 2, "a", 4, "a", 5, "a")),
                Map.of(SECOND, List.of(1, 3, 4), new TopicPartition("bills", 0), List.of(1, 2)));
        assertThat(placement.without(3, Map.of())).containsExactly(Map.entry(SECOND, List.of(1, 5, 4)));
    }

    @Test
    void a_region_without_a_replica_comes_first() {
        ReassignmentPlan placement = new ReassignmentPlan(
                sites(Map.of(1, "eu", 2, "us", 4, "eu", 5, "asia")), Map.of(FIRST, List.of(1, 2, 3)));
        assertThat(placement.without(3, Map.of())).containsEntry(FIRST, List.of(1, 2, 5));
    }

    @Test
    void without_a_replacement_other_replicas_remain_and_a_sole_replica_is_kept() {
        ReassignmentPlan placement =
                new ReassignmentPlan(sites(Map.of(1, "a")), Map.of(FIRST, List.of(1, 3), SECOND, List.of(3)));
        assertThat(placement.without(3, Map.of()))
                .containsEntry(FIRST, List.of(1))
                .containsEntry(SECOND, List.of(1));
        assertThat(new ReassignmentPlan(Map.of(), Map.of(SECOND, List.of(3))).without(3, Map.of()))
                .isEmpty();
    }

    @Test
    void within_a_region_a_zone_without_a_replica_comes_first() {
        ReassignmentPlan plan = new ReassignmentPlan(
                sites(Map.of(1, "eu/a", 2, "eu/b", 4, "eu/a", 5, "eu/c")), Map.of(FIRST, List.of(1, 2, 3)));
        assertThat(plan.without(3, Map.of())).containsEntry(FIRST, List.of(1, 2, 5));
    }

    @Test
    void new_brokers_take_their_share_of_replicas_and_leaders() {
        Map<TopicPartition, List<Integer>> all = new HashMap<>();
        IntStream.range(0, 30)
                .forEach(i ->
                        all.put(new TopicPartition("orders", i), List.of(1 + i % 3, 1 + (i + 1) % 3, 1 + (i + 2) % 3)));
        ReassignmentPlan plan = new ReassignmentPlan(sites(Map.of(1, "a", 2, "a", 3, "a", 4, "a", 5, "a")), all);

        assertThat(plan.toward(4, 7)).hasSize(7);
        List.of(4, 5).forEach(broker -> all.putAll(plan.toward(broker, 100)));

        assertThat(plan.toward(5, 100)).isEmpty();
        assertThat(List.of(1, 2, 3, 4, 5)).allSatisfy(broker -> {
            assertThat(all.values())
                    .filteredOn(replicas -> replicas.contains(broker))
                    .hasSize(18);
            assertThat(all.values())
                    .filteredOn(replicas -> replicas.getFirst().equals(broker))
                    .hasSizeBetween(5, 7);
        });
    }

    @Test
    void a_new_broker_takes_no_replica_from_another_region_that_needs_it() {
        ReassignmentPlan plan = new ReassignmentPlan(
                sites(Map.of(1, "eu", 2, "us", 3, "asia", 4, "us")),
                Map.of(FIRST, List.of(1, 2, 3), SECOND, List.of(1, 2, 3)));

        assertThat(plan.toward(4, 100).values()).containsExactly(List.of(1, 4, 3));
    }

    @Test
    void a_broker_in_another_region_takes_replicas_of_a_single_region_only_from_internal_topics() {
        TopicPartition offsets = new TopicPartition("__consumer_offsets", 0);
        List<Integer> inEu = List.of(1, 2, 3);
        ReassignmentPlan plan = new ReassignmentPlan(
                sites(Map.of(1, "eu", 2, "eu", 3, "eu", 4, "us")), Map.of(FIRST, inEu, SECOND, inEu, offsets, inEu));

        assertThat(plan.toward(4, 100)).containsOnlyKeys(offsets);
    }

    @Test
    void a_partition_in_one_region_gets_its_replacement_there() {
        ReassignmentPlan plan = new ReassignmentPlan(
                sites(Map.of(1, "eu", 2, "eu", 4, "us", 5, "eu")), Map.of(FIRST, List.of(1, 2, 3)));

        assertThat(plan.without(3, sites(Map.of(3, "eu")))).containsEntry(FIRST, List.of(1, 2, 5));
    }

    @Test
    void a_preferred_leader_is_replaced_at_home() {
        ReassignmentPlan plan = new ReassignmentPlan(
                sites(Map.of(1, "us", 2, "ap", 4, "sa", 5, "eu")), Map.of(FIRST, List.of(3, 1, 2), SECOND, List.of(3)));

        assertThat(plan.without(3, sites(Map.of(3, "eu"))))
                .containsEntry(FIRST, List.of(5, 1, 2))
                .containsEntry(SECOND, List.of(5));
    }

    @Test
    void without_a_free_broker_at_home_only_a_follower_leaves_it() {
        ReassignmentPlan plan =
                new ReassignmentPlan(sites(Map.of(1, "eu", 2, "eu", 4, "us")), Map.of(FIRST, List.of(3, 1, 2)));

        assertThat(plan.without(3, sites(Map.of(3, "eu")))).containsEntry(FIRST, List.of(1, 2, 4));
    }

    private static Map<Integer, Site> sites(Map<Integer, String> racks) {
        return racks.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, each -> Rack.parse(each.getKey(), each.getValue())));
    }

    @Test
    void added_replicas_are_spread_and_leaders_stay_in_their_region() {
        Map<Integer, Site> brokers =
                Map.of(1, Rack.parse(1, "eu"), 2, Rack.parse(2, "eu"), 3, Rack.parse(3, "us"), 4, Rack.parse(4, "ap"));
        TopicPartition wanted = new TopicPartition("wanted", 1);

        Map<TopicPartition, List<Integer>> raised = new ReassignmentPlan(
                        brokers, Map.of(wanted, List.of(1), new TopicPartition("single", 0), List.of(1)))
                .raised(3, (topic, _) -> topic.equals("wanted"));

        assertThat(raised).containsOnlyKeys(wanted);
        assertThat(raised.get(wanted)).startsWith(1).containsExactlyInAnyOrder(1, 3, 4);
    }

    @Test
    void a_restricted_partition_moves_only_to_allowed_brokers_and_otherwise_keeps_its_lost_replica() {
        Map<Integer, Site> all = Map.of(1, Rack.parse(1, "eu"), 2, Rack.parse(2, "eu"), 3, Rack.parse(3, "us"));
        ResidencyTable table = ResidencyTable.EMPTY.with(Topics.id("orders"), Residency.in(List.of("eu")), List.of());
        TopicPartition orders = new TopicPartition("orders", 0);
        ReassignmentPlan inside = new ReassignmentPlan(all, Map.of(orders, List.of(1, 2)), table);

        assertThat(new ReassignmentPlan(all, Map.of(orders, List.of(3, 1)), table).intoResidencies(all))
                .isEqualTo(inside.replicas());
        assertThat(inside.intoResidencies(all)).isEmpty();
        assertThat(inside.raised(3, (_, _) -> true)).isEmpty();
        assertThat(inside.without(2, all)).isEmpty();
    }
}
