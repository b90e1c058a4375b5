package meridian.bench;

import java.util.List;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.report.Measure;

/** What is asked of a system while something is measured. */
public interface Workload {
    /** The measure that this workload feeds. */
    Measure measure();

    /** Begins to ask these endpoints, and goes on until the traffic is closed. */
    Traffic begin(List<Address> endpoints, Ticker ticker);
}
