package meridian.time;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SourceMemoryTest {
    private static final long SECOND = 1_000_000_000L;

    private final SourceMemory memory = new SourceMemory();

    @Test
    void a_sample_with_low_delay_is_preferred_to_later_ones_with_high_delay() {
        memory.add(exchange(0, 1_000, 0));
        memory.add(exchange(SECOND, 50_000_000, 20_000_000));
        long width = memory.span().orElseThrow().width();
        assertThat(width).isLessThan(200_000);
        assertThat(memory.leastDelay()).contains(1_000L);
    }

    @Test
    void a_contradicting_sample_replaces_the_earlier_ones() {
        memory.add(exchange(0, 1_000, 0));
        memory.add(exchange(SECOND, 1_000, 3_600 * SECOND));
        TimeInterval span = memory.span().orElseThrow();
        assertThat(span.contains(SECOND + 3_600 * SECOND + 500)).isTrue();
        assertThat(memory.jitter()).as("nothing to compare with").isEmpty();
    }

    @Test
    void jitter_is_the_variation_of_the_samples() {
        memory.add(exchange(0, 1_000, 0));
        memory.add(exchange(SECOND, 100_000, 40_000));
        memory.add(exchange(2 * SECOND, 1_000, 0));
        assertThat(memory.jitter().orElseThrow()).isBetween(20_000L, 80_000L);
    }

    @Test
    void a_reset_discards_all_samples() {
        memory.add(exchange(0, 1_000, 0));
        memory.forget();
        assertThat(memory.span()).isEmpty();
        assertThat(memory.latest()).isEmpty();
        assertThat(memory.leastDelay()).isEmpty();
    }

    /** A sample from a server whose clock is ahead of the ticker by the offset. */
    private static Exchange exchange(long tick, long delay, long ahead) {
        Exchange.Upstream exact = new Exchange.Upstream(1, Leap.NONE, 0, 0, -30, 0);
        long responded = tick + delay / 2 + ahead;
        return new Exchange(tick, responded, responded, tick + delay, 0, exact);
    }
}
