package meridian.base;

import java.util.concurrent.TimeUnit;

/** The wall clock. It may jump; use {@link Ticker} to measure durations. */
@FunctionalInterface
public interface Clock {
    long unixMillis();

    /** Returns the Unix time at the clock's full resolution. */
    default long unixNanos() {
        return TimeUnit.MILLISECONDS.toNanos(unixMillis());
    }
}
