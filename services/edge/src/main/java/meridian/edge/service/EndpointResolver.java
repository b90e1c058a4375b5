package meridian.edge.service;

import java.util.List;
import java.util.function.Consumer;
import meridian.edge.balance.EndpointInfo;

/** Endpoint discovery: resolves a name and watches it for changes. */
public interface EndpointResolver {
    /**
     * Starts watching a name, without blocking. A failed lookup changes nothing: the listener gets only definite
     * results.
     *
     * @param listener gets all endpoints, initially and on each change; never on an event loop and never concurrently
     */
    Watch watch(String name, Consumer<List<EndpointInfo>> listener);

    /** A subscription to a name. */
    interface Watch extends AutoCloseable {
        @Override
        void close();
    }
}
