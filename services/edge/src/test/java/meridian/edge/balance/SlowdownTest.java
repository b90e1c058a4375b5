package meridian.edge.balance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import meridian.testkit.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Execution(ExecutionMode.CONCURRENT)
class SlowdownTest {
    /** Two runs of one algorithm with different random numbers differ by less. */
    private static final double CHANCE = 1.1;

    @ParameterizedTest
    @ValueSource(ints = {200, 1_200})
    @Tag("long")
    void adaptive_is_hardly_slowed_by_one_slow_origin_and_no_other_algorithm_does_better(int requestsPerSecond) {
        Seeds.forEach(Seeds.of(2), seed -> {
            Map<Algorithm, Double> p99 = new EnumMap<>(Algorithm.class);
            for (Algorithm algorithm : Algorithm.values()) {
                p99.put(
                        algorithm,
                        Slowdown.of(algorithm, requestsPerSecond, seed).p99Millis());
            }
            assertThat(p99.get(Algorithm.ADAPTIVE))
                    .isLessThan(Objects.requireNonNull(p99.get(Algorithm.ROUND_ROBIN)) / 2)
                    .isLessThan(Collections.min(p99.values()) * CHANCE);
        });
    }

    @ParameterizedTest
    @CsvSource({"ADAPTIVE, 400", "PEAK_EWMA, 600", "LEAST_REQUESTS, 1000", "TWO_CHOICES, 1500", "NEAREST, 400"})
    @Tag("long")
    void one_that_turns_ten_times_slower_soon_gets_hardly_any_requests(Algorithm algorithm, int requests) {
        Seeds.forEach(
                Seeds.of(3),
                seed -> assertThat(Slowdown.of(algorithm, 2_400, seed).noticedAfter())
                        .isBetween(0, requests));
    }

    @Test
    void algorithms_without_feedback_do_not_react() {
        assertThat(Slowdown.of(Algorithm.ROUND_ROBIN, 200, 1).noticedAfter()).isNegative();
    }
}
