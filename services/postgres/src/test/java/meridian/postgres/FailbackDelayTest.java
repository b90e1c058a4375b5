package meridian.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class FailbackDelayTest {
    private static final Duration CONFIGURED = Duration.ofMinutes(1);

    private final FailbackDelay delay = new FailbackDelay();

    @Test
    void each_attempt_doubles_it_up_to_a_limit() {
        for (int minutes : new int[] {1, 2, 4, 8, 16, 32, 64, 64}) {
            assertThat(delay.of(CONFIGURED)).hasMinutes(minutes);
            delay.elapsed(true);
        }
    }

    @Test
    void a_primary_that_stays_resets_it() {
        delay.elapsed(true);
        delay.elapsed(false);

        assertThat(delay.of(CONFIGURED)).isEqualTo(CONFIGURED);
    }
}
