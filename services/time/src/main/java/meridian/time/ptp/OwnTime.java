package meridian.time.ptp;

import java.time.Duration;
import java.util.Optional;

/** The time that we can serve. */
public interface OwnTime {
    /** Returns its error bound after a period of holdover; empty while unknown. */
    Optional<Duration> boundIn(Duration later);

    /** Returns what it shows at a moment of the monotonic clock, in nanoseconds since 1970 by UTC. */
    long at(long tick);

    /** Returns whether a second is inserted at the end of the day (1), deleted (-1), or neither (0). */
    int leap();
}
