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

    /** Removes the instances that clients have registered for this address, since its process stops or has ended. */
    CompletableFuture<?> deregister(Address address);

    record Registration(String id, String service, Address address) {}

    /** Says which addresses a user may register. The gateway connects to them, and so must not be led to another's instance. */
    @FunctionalInterface
    interface AddressPolicy {
        AddressPolicy ANY = (_, _, _, host, _) -> host;

        /**
         * Returns the host to store for an instance. It does not block.
         *
         * @param node at which the instance is registered
         * @param host empty for the node's
         * @throws IllegalArgumentException if the user may not register it
         */
        String hostFor(String user, String node, String service, String host, int port);
    }

    record Endpoint(Address address, String region, int weight) {}
}
