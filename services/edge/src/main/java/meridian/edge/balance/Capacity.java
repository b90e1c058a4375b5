package meridian.edge.balance;

import java.time.Duration;

/**
 * Estimated capacity of a node in requests per second, from its responses and utilization between two reports.
 *
 * @param perSecond 0 if unknown
 * @param responded its response count at the report, modulo 2^32
 * @param nanos the time of the report
 */
record Capacity(double perSecond, int responded, long nanos) {
    static final Capacity UNKNOWN = new Capacity(0, 0, Long.MIN_VALUE);

    /** Lower utilization is mostly background load, and too small to divide by. */
    private static final double BUSY_MIN = 0.05;

    Capacity next(long now, int answeredNow, double busy) {
        if (nanos == Long.MIN_VALUE || answeredNow == responded) {
            return new Capacity(perSecond, answeredNow, now);
        }
        double seconds = Math.max(1, now - nanos) / 1e9;
        double measured = (answeredNow - responded) / seconds / Math.max(BUSY_MIN, busy);
        // A decrease applies at once. An increase may be an outlier, so the next report must confirm it.
        boolean better = perSecond > 0 && measured > perSecond;
        return new Capacity(better ? (perSecond + measured) / 2 : measured, answeredNow, now);
    }

    /** Whether it is known and recent. */
    boolean holds(long now, Duration ageMax) {
        return perSecond > 0 && now - nanos <= ageMax.toNanos();
    }
}
