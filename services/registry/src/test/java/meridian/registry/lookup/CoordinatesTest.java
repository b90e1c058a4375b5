package meridian.registry.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.NodeId;
import org.junit.jupiter.api.Test;

class CoordinatesTest {
    @Test
    void distances_match_the_round_trips() {
        Map<Set<String>, Integer> millis =
                Map.of(Set.of("eu", "us"), 80, Set.of("us", "ap"), 150, Set.of("eu", "ap"), 220);
        Map<NodeId, List<Double>> points = Coordinates.embed(
                Stream.of("eu", "us", "ap").map(NodeId::new).toList(),
                (one, other) -> Optional.ofNullable(millis.get(Set.of(one.name(), other.name())))
                        .map(Duration::ofMillis));
        millis.forEach((pair, expected) -> {
            List<List<Double>> ends = pair.stream()
                    .map(name -> Objects.requireNonNull(points.get(new NodeId(name))))
                    .toList();
            double squares = IntStream.range(0, 8)
                    .mapToDouble(d ->
                            Math.pow(ends.getFirst().get(d) - ends.getLast().get(d), 2))
                    .sum();
            assertThat(1000 * Math.sqrt(squares)).isBetween(expected - 1.0, expected + 1.0);
        });
    }
}
