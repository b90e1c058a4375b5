package meridian.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DurationsTest {
    private final Durations durations = new Durations();

    @Test
    void each_duration_counts_in_the_first_bucket_that_fits() {
        durations.add(1);
        durations.add(100_000);
        durations.add(100_001);
        durations.add(TimeUnit.SECONDS.toNanos(5));
        durations.add(TimeUnit.SECONDS.toNanos(3600));
        long[] counts = durations.counts();
        assertThat(counts).hasSameSizeAs(Durations.steps()).startsWith(2, 1, 0).endsWith(0, 1, 1);
        assertThat(Durations.steps()).isSorted().startsWith(0.0001, 0.00025).endsWith(5, Double.POSITIVE_INFINITY);
    }

    @Test
    void the_sum_is_in_seconds() {
        durations.add(TimeUnit.MILLISECONDS.toNanos(250));
        durations.add(TimeUnit.SECONDS.toNanos(2));
        assertThat(durations.sumSeconds()).isCloseTo(2.25, within(1e-9));
    }
}
