package meridian.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Test;

class RateFitTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long POLL = 16 * SECOND;
    private static final double PPM = 1e-6;

    private final RateFit fit = new RateFit();
    private final SeededRandomness randomness = new SeededRandomness(4);

    @Test
    void it_finds_the_frequency_error() {
        addMany(20 * PPM);
        assertThat(fit.rate()).isCloseTo(20 * PPM, within(PPM));
        long truth = Math.round(31 * POLL * (1 + 20 * PPM));
        assertThat(fit.bestEstimate()).isBetween(truth - 60_000, truth + 60_000);
    }

    @Test
    void an_outlier_is_ignored() {
        for (int i = 0; i < 32; i++) {
            fit.add(i == 20 ? noisy(i * POLL + 40_000_000, 0, 100_000) : noisy(i * POLL, 0, 100_000));
        }
        assertThat(fit.rate()).isCloseTo(0, within(PPM));
    }

    @Test
    void too_few_samples_yield_no_rate() {
        fit.add(noisy(0, 40 * PPM, 0));
        fit.add(noisy(SECOND, 40 * PPM, 0));
        assertThat(fit.rate()).isZero();
        assertThat(fit.bestEstimate()).isEqualTo(noisy(SECOND, 40 * PPM, 0).middle());
    }

    @Test
    void the_estimate_is_within_the_interval() {
        for (int i = 0; i < 31; i++) {
            fit.add(noisy(i * POLL, 0, 100_000));
        }
        TimeInterval newest = new TimeInterval(31 * POLL, 31 * POLL + 5_000_000, 31 * POLL + 9_000_000);
        fit.add(newest);
        assertThat(newest.contains(fit.bestEstimate())).isTrue();
    }

    @Test
    void a_reset_discards_all_samples() {
        addMany(20 * PPM);
        fit.forget();
        assertThat(fit.rate()).isZero();
    }

    private void addMany(double rate) {
        for (int i = 0; i < 32; i++) {
            fit.add(noisy(i * POLL, rate, 100_000));
        }
    }

    /** An interval around the true time of a clock with this rate, slightly off centre. */
    private TimeInterval noisy(long tick, double rate, long noise) {
        long middle = tick + Math.round(tick * rate) + (noise == 0 ? 0 : randomness.between(-noise, noise));
        return new TimeInterval(tick, middle - 200_000, middle + 200_000);
    }
}
