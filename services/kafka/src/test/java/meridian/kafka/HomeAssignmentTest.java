package meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;

class HomeAssignmentTest {
    private static final List<Node> BROKERS = IntStream.range(0, 6)
            .mapToObj(id -> new Node(id, "host", id, "r" + id % 3))
            .toList();

    @Test
    void further_partitions_are_placed_like_the_existing_ones() {
        assertThat(HomeAssignment.like(List.of(List.of("r1", "r1")), BROKERS)
                        .orElseThrow()
                        .replicas(2, 2))
                .containsEntry(1, List.of(4, 1));
        assertThat(HomeAssignment.like(List.of(List.of("r1", "r2")), BROKERS))
                .contains(new HomeAssignment("r1", BROKERS));
        assertThat(HomeAssignment.like(List.of(List.of("r1"), List.of("r2")), BROKERS))
                .isEmpty();
    }

    @Test
    void leaders_share_the_home_and_each_region_has_a_replica() {
        Collection<List<Integer>> all =
                new HomeAssignment("r1", BROKERS).replicas(4, 3).values();
        assertThat(all.stream().map(List::getFirst)).containsExactly(1, 4, 1, 4);
        assertThat(all)
                .allMatch(ids -> ids.stream().map(id -> id % 3).distinct().count() == 3);
        assertThatThrownBy(() -> new HomeAssignment("moon", BROKERS).replicas(1, 3))
                .hasMessageContaining("in moon");
    }
}
