package meridian.component;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import meridian.base.Address;

/** Service discovery for other components. It checks no permissions. */
public interface ServiceDirectory {
    /**
     * Reports the healthy instances of a service in all regions: soon, and after each change. Returns the cancel action.
     *
     * @param listener is called by one thread at a time, and may block
     */
    Runnable watch(String service, Consumer<List<Endpoint>> listener);

    /**
     * Replaces the healthy instances that a component has registered on this node. Clients cannot change them.
     *
     * @param owner the component's name
     */
    CompletableFuture<?> publish(String owner, List<Registration> instances);

    /** Removes the instances that clients have registered for this port of this node, since its process stops or has ended. */
    CompletableFuture<?> deregister(int port);

    record Registration(String id, String service, int port) {}

    record Endpoint(Address address, String region, int weight) {}
}
