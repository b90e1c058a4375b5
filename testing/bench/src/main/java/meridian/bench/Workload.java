package meridian.bench;

import java.util.List;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.report.Measure;

/** The load on a system during a measurement. */
public interface Workload {
    /** Returns the measure that this workload feeds. */
    Measure measure();

    /** Starts sending requests to these endpoints, until the traffic is closed. */
    Traffic begin(List<Address> endpoints, Ticker ticker);
}
