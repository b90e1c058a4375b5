package meridian.edge.service;

import java.io.IOException;
import java.time.Duration;
import meridian.base.Address;

/** One kind of health check. */
@FunctionalInterface
interface Probe {
    /**
     * Blocks, so never call it on an event loop.
     *
     * @throws IOException with the reason, if the endpoint is unhealthy
     */
    void request(Address address, Duration timeout) throws IOException;
}
