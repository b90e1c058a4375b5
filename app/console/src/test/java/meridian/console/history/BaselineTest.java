package meridian.console.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BaselineTest {
    private static final long STEP = Duration.ofMinutes(10).toMillis();
    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final long DAY = 24 * HOUR;
    private static final TimeGrid WEEK = new TimeGrid(1000 * DAY, STEP, 1008);
    private static final long END = WEEK.time(WEEK.count() - 1);

    @Test
    void the_baseline_is_the_same_time_on_earlier_days() {
        // Busy at noon, today far more than that.
        Baseline usual = new Baseline(new Curve(WEEK, index -> {
            long time = WEEK.time(index);
            boolean isNoon = Math.abs(time % DAY - 12 * HOUR) <= HOUR;
            return time > END - 12 * HOUR ? 9000 : isNoon ? 1000 + index % 10 : 10;
        }));

        assertThat(usual.at(END - END % DAY + 12 * HOUR).orElseThrow().low()).isCloseTo(1001, within(1f));
        assertThat(usual.at(END - END % DAY + 12 * HOUR).orElseThrow().high()).isCloseTo(1008, within(1f));
        assertThat(usual.at(END - END % DAY + 4 * HOUR)).contains(new Baseline.Band(10, 10));
    }

    @Test
    void without_earlier_days_the_baseline_uses_recent_values() {
        Baseline usual = new Baseline(new Curve(WEEK, index -> WEEK.time(index) > END - 2 * HOUR ? 5 : Double.NaN));

        assertThat(usual.at(END)).contains(new Baseline.Band(5, 5));
    }

    @Test
    void too_few_values_give_no_baseline() {
        assertThat(new Baseline(new Curve(WEEK, index -> index > 1003 ? 5 : Double.NaN)).at(END))
                .isEmpty();
    }

    @Test
    void the_99th_percentile_is_computed_between_two_samples() {
        TreeMap<Double, Double> before = new TreeMap<>(Map.of(0.001, 500.0, 0.01, 500.0, 0.1, 500.0));
        TreeMap<Double, Double> now = new TreeMap<>(Map.of(0.001, 590.0, 0.01, 598.0, 0.1, 600.0));

        assertThat(ChartSampler.quantile(before, now)).isCloseTo(0.055, within(1e-6));
        assertThat(ChartSampler.quantile(now, now)).isNaN();
    }
}
