package meridian.bench;

import java.util.List;
import meridian.base.Address;

/** A cluster that was started for a benchmark. */
public interface RunningSystem extends AutoCloseable {
    /** Where its nodes listen, or will listen, for clients. */
    List<Address> endpoints();

    /** Fails with details if a process has exited unexpectedly. */
    void requireAlive();

    /** The processes whose cost counts, in endpoint order. Call it once the cluster serves. */
    List<Long> processIds();

    /** Stops the processes that the start began, and no others. Closing twice does nothing. */
    @Override
    void close();
}
