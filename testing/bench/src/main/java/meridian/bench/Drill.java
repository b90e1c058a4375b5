package meridian.bench;

import meridian.base.Address;
import meridian.bench.report.Measure;

/** A one-off test of a system without load, such as a failover. */
public interface Drill {
    /** Returns the measure that this drill feeds. */
    Measure measure();

    /** Returns whether it needs a fresh system: then it runs once, first. Otherwise it runs last in every turn, and may leave damage. */
    default boolean comesFirst() {
        return false;
    }

    /** Runs it and returns the result, in the unit of the measure. */
    double run(RunningSystem running, Address leader);
}
