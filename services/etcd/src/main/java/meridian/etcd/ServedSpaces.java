package meridian.etcd;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import meridian.base.Address;
import meridian.base.Version;
import meridian.component.RunningComponent;
import meridian.coordination.Coordination;
import meridian.server.AdminHandler;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.spaces.Spaces;
import meridian.store.Store;

/** Serves each space while it is open on this node, with its own locks and elections. */
final class ServedSpaces implements Spaces.Listener, RunningComponent {
    private final EtcdServer server;
    private final Function<Store, Coordination> coordinations;
    private final Map<String, Runnable> endings = new HashMap<>();
    private boolean closed;

    ServedSpaces(EtcdServer server, Function<Store, Coordination> coordinations) {
        this.server = server;
        this.coordinations = coordinations;
    }

    @Override
    public synchronized void opened(String name, Store store, int port) {
        if (!closed && !name.startsWith(Spaces.INTERNAL)) {
            Coordination coordination = coordinations.apply(store);
            Runnable ending = server.serve(name, store, coordination, port);
            endings.put(name, () -> {
                ending.run();
                coordination.close();
            });
        }
    }

    @Override
    public synchronized void closing(String name) {
        Optional.ofNullable(endings.remove(name)).ifPresent(Runnable::run);
    }

    @Override
    public List<Address> furtherClientAddresses() {
        return server.addressesOfSpaces();
    }

    @Override
    public Map<String, AdminHandler> pagesByPath() {
        return Map.of("GET /version", AdminHandler.of(ServedSpaces::version));
    }

    private static AdminResponse version() {
        return AdminResponse.json(
                AdminResponse.OK,
                Json.object()
                        .put("etcdserver", Version.ETCD_API)
                        .put("etcdcluster", Version.ETCD_API)
                        .put("meridian", Version.MERIDIAN));
    }

    @Override
    public synchronized void close() {
        closed = true;
        // First, so that in-flight calls get their responses.
        server.close();
        List.copyOf(endings.keySet()).forEach(this::closing);
    }
}
