package meridian.base;

import java.time.Duration;

/** A monotonic clock, for intervals on this machine. Readings of different machines are not comparable. */
@FunctionalInterface
public interface Ticker {
    long nanos();

    default Duration since(long earlierNanos) {
        return Duration.ofNanos(nanos() - earlierNanos);
    }
}
