package meridian.time;

import java.util.Optional;
import meridian.base.Invariant;

/**
 * An interval that contains the true time at one moment of our monotonic clock. All in nanoseconds, the times since the
 * Unix epoch.
 *
 * @param tick the moment
 */
public record TimeInterval(long tick, long earliest, long latest) {
    /** The maximum drift of the monotonic clock: one part in this many, which is 50 ppm. */
    private static final long DRIFT_PARTS = 20_000;

    public TimeInterval {
        Invariant.check(earliest <= latest, "a span of %d ns", latest - earliest);
    }

    /** The maximum drift of the monotonic clock over a period. */
    static long drift(long elapsed) {
        return Math.ceilDiv(elapsed, DRIFT_PARTS);
    }

    /** The interval at a later moment, widened by the drift. */
    public TimeInterval at(long later) {
        long elapsed = later - tick;
        Invariant.check(elapsed >= 0, "a span carried back by %d ns", -elapsed);
        long drift = drift(elapsed);
        return new TimeInterval(later, earliest + elapsed - drift, latest + elapsed + drift);
    }

    /** The intersection, at the moment of the later one. */
    public Optional<TimeInterval> meet(TimeInterval other) {
        long later = Math.max(tick, other.tick);
        TimeInterval local = at(later);
        TimeInterval remote = other.at(later);
        long from = Math.max(local.earliest, remote.earliest);
        long to = Math.min(local.latest, remote.latest);
        return from <= to ? Optional.of(new TimeInterval(later, from, to)) : Optional.empty();
    }

    public TimeInterval widened(long by) {
        return new TimeInterval(tick, earliest - by, latest + by);
    }

    public boolean contains(long time) {
        return earliest <= time && time <= latest;
    }

    public long middle() {
        return earliest + width() / 2;
    }

    public long width() {
        return latest - earliest;
    }
}
