package meridian.net;

import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.server.Refusal;

/** A secondary group's view of the node's transport: the same connections, with its own service numbers. */
public final class GroupTransport implements Transport {
    private static final int SERVICES_PER_GROUP = 256;

    private final Transport links;
    private final UnaryOperator<Service> renaming;
    private final Set<Service> served = ConcurrentHashMap.newKeySet();

    /** @param group from 1 on */
    public GroupTransport(Transport links, int group) {
        this.links = links;
        this.renaming =
                service -> new Service(group * SERVICES_PER_GROUP + service.number(), service.name(), service.lane());
    }

    /** Creates the view of a further instance of named services, whose names get this suffix. */
    public GroupTransport(Transport links, String suffix) {
        this.links = links;
        Map<Service, Service> renamed = new ConcurrentHashMap<>();
        this.renaming = service ->
                renamed.computeIfAbsent(service, _ -> Service.named(service.name() + suffix, service.lane()));
    }

    private Service own(Service service) {
        return renaming.apply(service);
    }

    @Override
    public NodeId self() {
        return links.self();
    }

    @Override
    public Address address() {
        return links.address();
    }

    @Override
    public void serve(Service service, Handler handler) {
        served.add(own(service));
        links.serve(own(service), handler);
    }

    @Override
    public void meet(NodeId peer, Address address) {
        // The system group has the current addresses; this group's may be stale.
    }

    @Override
    public void forget(NodeId peer) {
        // Other groups use the connection.
    }

    @Override
    public CompletableFuture<byte[]> call(NodeId peer, Service service, byte[] request, Duration timeout) {
        return links.call(peer, own(service), request, timeout);
    }

    @Override
    public List<LinkStatus> links() {
        return links.links();
    }

    @Override
    public Runnable onDisconnect(Runnable listener) {
        return links.onDisconnect(listener);
    }

    /** Stops serving only this group. */
    @Override
    public void close() {
        served.forEach(service -> links.serve(
                service,
                (_, _) -> CompletableFuture.failedFuture(new Refusal(UNAVAILABLE, "the group is closed here"))));
    }
}
