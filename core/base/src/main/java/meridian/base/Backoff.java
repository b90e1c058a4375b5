package meridian.base;

import java.time.Duration;

/** Bounded exponential backoff with jitter. */
public record Backoff(Duration min, Duration max, Randomness randomness) {
    private static final int DOUBLINGS_MAX = 20;

    /** @param attempts how many failed so far, from 1 */
    public Duration pause(int attempts) {
        long doubled = min.toNanos() << Math.min(attempts - 1, DOUBLINGS_MAX);
        long longest = Math.min(max.toNanos(), doubled);
        return Duration.ofNanos(longest / 2 + (long) (randomness.nextDouble() * longest / 2));
    }
}
