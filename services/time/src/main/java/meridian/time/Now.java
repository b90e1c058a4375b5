package meridian.time;

import java.time.Duration;
import java.util.Optional;

/**
 * The time and its error bounds at one moment, in Unix nanoseconds.
 *
 * @param time our clock's reading
 * @param earliest the true time is not before this; {@code Long.MIN_VALUE} without a bound
 * @param latest the true time is not after this; {@code Long.MAX_VALUE} without a bound
 */
public record Now(State state, long time, long earliest, long latest) {
    static Now unknown(State state, long time) {
        return new Now(state, time, Long.MIN_VALUE, Long.MAX_VALUE);
    }

    public boolean isBounded() {
        return latest != Long.MAX_VALUE;
    }

    /** The error bound of our clock, if known. */
    public Optional<Duration> bound() {
        return isBounded() ? Optional.of(Duration.ofNanos(Math.max(time - earliest, latest - time))) : Optional.empty();
    }

    /** The synchronisation state. */
    public enum State {
        /** Servers agreed recently. */
        SYNCHRONISED,
        /** They agreed earlier, and the bound has been growing since. */
        HOLDOVER,
        /**
         * No server provides the time, but most nodes' machine clocks agree, and ours follows them. Their common error
         * is unknown.
         */
        COMMON,
        /** Never synchronised, or so long ago that the bound is useless. */
        FREE_RUNNING,
        /** The machine was suspended or its clock was stepped, which invalidated the estimate. */
        DISRUPTED
    }
}
