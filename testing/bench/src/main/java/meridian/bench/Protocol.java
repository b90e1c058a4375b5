package meridian.bench;

import java.util.List;
import meridian.base.Address;

/** Control queries for one kind of system, outside the load. */
public interface Protocol {
    /** Returns as soon as a first write succeeds, or fails on timeout. */
    void awaitFirstWrite(RunningSystem running);

    /** Returns the leader's endpoint. */
    Address leader(List<Address> endpoints);
}
