package meridian.time;

import java.time.Duration;

/**
 * Bounds on the frequency of the true time relative to the monotonic clock, measured over a period.
 *
 * @param since the monotonic time at which the period began
 * @param least the minimum by which the true time is faster, as a fraction; slower if negative
 * @param most the maximum
 */
record Rate(long since, double least, double most) {
    /** The maximum frequency error of a quartz. */
    private static final double LIMIT = 50e-6;

    /**
     * The maximum frequency wander per nanosecond: 0.02 ppm per second. A worst-case quartz (1 ppm per degree) that
     * warms by a degree a minute stays below.
     */
    private static final double WANDER = 0.02e-6 / Duration.ofSeconds(1).toNanos();

    static final Rate UNKNOWN = new Rate(0, -LIMIT, LIMIT);

    /** From two intervals of the true time. */
    static Rate between(TimeInterval earlier, TimeInterval later) {
        double elapsed = later.tick() - earlier.tick();
        return new Rate(
                earlier.tick(),
                (later.earliest() - earlier.latest()) / elapsed - 1,
                (later.latest() - earlier.earliest()) / elapsed - 1);
    }

    /** The frequency uncertainty at a moment, as a fraction. */
    double uncertainty(long tick) {
        return most - least + 2 * WANDER * (tick - since);
    }

    /** The interval at a later moment, widened by the frequency uncertainty. */
    TimeInterval age(TimeInterval span, long later) {
        long elapsed = later - span.tick();
        // The measured rate held at some point in the period, and has wandered by no more than this since.
        double wander = span.tick() - since >= 0 ? WANDER * (later - since) : 2 * LIMIT;
        double slow = Math.max(least - wander, -LIMIT);
        double fast = Math.min(most + wander, LIMIT);
        return slow > fast || elapsed < 0
                ? span.at(later)
                : new TimeInterval(
                        later,
                        span.earliest() + elapsed + (long) Math.floor(elapsed * slow),
                        span.latest() + elapsed + (long) Math.ceil(elapsed * fast));
    }
}
