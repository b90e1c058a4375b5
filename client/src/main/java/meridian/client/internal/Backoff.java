package meridian.client.internal;

import java.time.Duration;
import meridian.client.Machine;

/** Bounded exponential backoff with jitter. */
public record Backoff(Duration min, Duration max) {
    private static final int DOUBLINGS_MAX = 20;

    /** @param failures the number so far, from 1 */
    public Duration pause(int failures) {
        return pause(failures, Machine.fraction());
    }

    /** @param fraction from 0 to less than 1: the position between half of the maximum backoff and all of it */
    public Duration pause(int failures, double fraction) {
        long doubled = min.toNanos() << Math.min(failures - 1, DOUBLINGS_MAX);
        long longest = Math.min(max.toNanos(), doubled);
        return Duration.ofNanos(longest / 2 + (long) (fraction * longest / 2));
    }
}
