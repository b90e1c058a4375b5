package meridian.bench;

import meridian.base.Address;
import meridian.bench.report.Measure;

/** Something hard that is done to a system, apart from all load. */
public interface Drill {
    /** The measure that this drill feeds. */
    Measure measure();

    /**
     * Whether it needs a system of which nothing was asked yet: then it is done once, first of all. Otherwise it is the last
     * thing in every turn, and may leave damage.
     */
    default boolean comesFirst() {
        return false;
    }

    /** Does it and returns how it went, in the unit of the measure. */
    double run(RunningSystem running, Address leader);
}
