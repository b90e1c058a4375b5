package meridian.registry;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.component.ServiceDirectory;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.Instance;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.NodeRef;
import meridian.registry.catalog.Ref;
import meridian.registry.lookup.Registry;
import meridian.registry.replica.WriteResult;
import meridian.registry.write.CatalogCommand;
import meridian.registry.write.Command;
import meridian.server.PrivateNetwork;

/** The registry, for the other components of this node. */
record LocalDirectory(Registry registry) implements ServiceDirectory {
    private static final String OWNER = "managed-by";

    @Override
    public Runnable watch(String service, Consumer<List<ServiceDirectory.Endpoint>> listener) {
        return registry.lookups().watch(service, listener);
    }

    /** Without instances it does not start the registry. */
    @Override
    public CompletableFuture<?> publish(String owner, List<ServiceDirectory.Registration> instances) {
        CompletableFuture<?> ready = instances.isEmpty()
                ? registry.replica().at(0)
                : registry.ready().get();
        return ready.thenCompose(_ -> registry.replica().catchUp()).thenCompose(snapshot -> {
            List<Command> commands = changes(snapshot.catalog(), owner, instances);
            return CompletableFuture.allOf(commands.stream()
                    .map(each ->
                            registry.writer().write(Caller.NODE, List.of(each)).thenApply(WriteResult::orThrow))
                    .toArray(CompletableFuture<?>[]::new));
        });
    }

    @Override
    public CompletableFuture<?> deregister(Address address) {
        List<Command> commands = registry.replica()
                .catalog()
                .rows(Instance.class, registry.topology().self().key(Keyspace.INSTANCE))
                .filter(each -> !each.builtIn() && each.port() == address.port())
                .filter(each -> PrivateNetwork.covers(address.host())
                        ? each.address().equals(address.host())
                        : isThisMachine(each.address()))
                .<Command>map(each -> new CatalogCommand.DeleteInstance(each.ref()))
                .toList();
        return commands.isEmpty()
                ? CompletableFuture.completedFuture(true)
                : registry.writer().write(Caller.NODE, commands).thenApply(WriteResult::orThrow);
    }

    /** Programs on other machines also register at this node. */
    private boolean isThisMachine(String host) {
        try {
            return host.isEmpty()
                    || host.equals(registry.node().locality().host())
                    || NetworkInterface.getByInetAddress(InetAddress.getByName(host)) != null;
        } catch (IOException _) {
            return false;
        }
    }

    private List<Command> changes(Catalog catalog, String owner, List<ServiceDirectory.Registration> instances) {
        NodeRef self = registry.topology().self();
        Map<Ref, Instance> stale = catalog.rows(Instance.class, self.key(Keyspace.INSTANCE))
                .filter(each -> each.builtIn() && owner.equals(each.meta().get(OWNER)))
                .collect(Collectors.toMap(Instance::ref, each -> each));
        List<Command> commands = new ArrayList<>();
        for (ServiceDirectory.Registration each : instances) {
            Instance wanted = new Instance(
                    new Ref(self, each.id()),
                    each.service(),
                    PrivateNetwork.covers(each.address().host())
                            ? each.address().host()
                            : "",
                    each.address().port(),
                    List.of(),
                    Map.of(OWNER, owner),
                    Map.of(),
                    Instance.Weights.DEFAULT,
                    false,
                    true);
            if (!wanted.equals(stale.remove(wanted.ref()))) {
                commands.add(new CatalogCommand.PutInstance(wanted));
            }
        }
        stale.keySet().forEach(ref -> commands.add(new CatalogCommand.DeleteInstance(ref)));
        return commands;
    }
}
