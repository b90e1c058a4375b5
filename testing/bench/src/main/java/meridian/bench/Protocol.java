package meridian.bench;

import java.util.List;
import meridian.base.Address;

/** Queries the state of one kind of system, apart from the measured load. */
public interface Protocol {
    /** Returns as soon as a first write succeeds, or fails on timeout. */
    void awaitFirstWrite(RunningSystem running);

    /** Returns the leader's endpoint. */
    Address leader(List<Address> endpoints);
}
