package meridian.time.socket;

import meridian.base.Clock;
import meridian.base.Ticker;

/**
 * Reads the machine's clock and the monotonic one together: kernel timestamps use the first, and only the second is
 * suitable for measuring.
 */
public record StampClock(Clock clock, Ticker ticker) {
    private static final int TRIES = 3;

    /** The coarsest expected clock resolution; a reading with finer digits rules it out. */
    private static final long GRAIN_NANOS = 1_000;

    /** Allowed difference between the two clocks beyond their reading errors, due to steering. */
    private static final long APART_MAX = 10_000;

    /** The least disturbed of a few readings. */
    public Reading read() {
        Reading best = once();
        for (int i = 1; i < TRIES; i++) {
            Reading next = once();
            best = next.error() < best.error() ? next : best;
        }
        return best;
    }

    private Reading once() {
        long before = ticker.nanos();
        long wall = clock.unixNanos();
        long after = ticker.nanos();
        long half = (after - before + 1) / 2;
        return new Reading(before + half, wall, half + (wall % GRAIN_NANOS == 0 ? GRAIN_NANOS : 1));
    }

    /**
     * @param tick the monotonic clock
     * @param wall the machine's clock, in nanoseconds since the Unix epoch
     * @param error by how much the two may have been read at different moments
     */
    public record Reading(long tick, long wall, long error) {
        /** The offset between the two, which changes only with a clock step or a suspend. */
        public long distance() {
            return wall - tick;
        }

        /** Whether there was no clock step or suspend since the other reading. */
        public boolean isOfOneClock(Reading other) {
            return Math.abs(distance() - other.distance()) <= error + other.error + APART_MAX;
        }

        /** Converts a time of the machine's clock to the monotonic clock. */
        long tickOf(long stamp) {
            return stamp - distance();
        }
    }
}
