package meridian.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.OptionalLong;
import meridian.testkit.SimulatedTicker;
import org.junit.jupiter.api.Test;

class PurgeProgressTest {
    private static final Duration OFFLINE_MAX = Duration.ofSeconds(30);

    private final SimulatedTicker ticker = new SimulatedTicker();
    private final PurgeProgress progress = new PurgeProgress(OptionalLong.of(4), true, OFFLINE_MAX, ticker);

    @Test
    void a_purge_is_required_of_parents_before_it_counts_as_applied() {
        progress.advanceTo(5, () -> {
            assertThat(progress.begun()).isEqualTo(5);
            assertThat(progress.applied()).hasValue(4);
        });
        assertThat(progress.applied()).hasValue(5);
    }

    @Test
    void a_cache_is_current_for_a_limited_time_from_the_start_of_a_poll() {
        assertThat(progress.isCurrent()).isFalse();
        long begin = ticker.nanos();
        ticker.advance(OFFLINE_MAX.minusSeconds(1));
        progress.confirm(begin);
        assertThat(progress.isCurrent()).isTrue();
        ticker.advance(Duration.ofSeconds(1));
        assertThat(progress.isCurrent()).isFalse();
    }
}
