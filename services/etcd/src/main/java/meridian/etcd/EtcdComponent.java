package meridian.etcd;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import meridian.component.Chart;
import meridian.component.ClientProtocol;
import meridian.component.Component;
import meridian.component.Meters;
import meridian.component.NodeContext;
import meridian.component.PortSpec;
import meridian.component.Production;
import meridian.component.RunningComponent;
import meridian.coordination.Coordination;
import meridian.server.PortConfig;
import meridian.server.PortOwner;
import meridian.server.Sockets;
import meridian.server.config.Fields;
import meridian.spaces.Spaces;

/** The client port: etcd's API on the store, and Meridian's extensions. */
public final class EtcdComponent implements Component<EtcdConfig> {
    @Override
    public String name() {
        return "client";
    }

    @Override
    public String meaning() {
        return "The port for etcd clients.";
    }

    @Override
    public EtcdConfig configure(Fields section) {
        return EtcdConfig.read(section);
    }

    @Override
    public void configureProduction(ObjectNode section, Production production) {
        // Commands and joining machines use this port.
        production.listenEverywhere(section, PortSpec.of(EtcdConfig.PORT, true));
    }

    @Override
    public Optional<PortConfig> port(EtcdConfig config) {
        return Optional.of(config.port());
    }

    @Override
    public Optional<ClientProtocol> protocol() {
        return Optional.of(new EtcdProtocol());
    }

    @Override
    public List<Chart> charts() {
        String requests = "meridian.client.requests";
        Meters writes = Meters.of(
                requests,
                "method",
                List.of("etcdserverpb.KV/Put", "etcdserverpb.KV/DeleteRange", "etcdserverpb.KV/Txn"));
        return List.of(
                Chart.rate("writes", "Writes", writes),
                Chart.rate("reads", "Reads", Meters.of(requests, "method", List.of("etcdserverpb.KV/Range"))),
                new Chart(
                        "writeTime",
                        "Write, p99",
                        "ms",
                        Chart.Across.MOST,
                        new Chart.Reading.Slowest(writes, TimeUnit.SECONDS.toMillis(1))));
    }

    @Override
    public RunningComponent start(EtcdConfig config, NodeContext node) {
        EtcdMetrics metrics = new EtcdMetrics(node.metrics(), node.store(), node.environment());
        Spaces spaces = node.services().use(Spaces.class);
        EtcdServer etcdServer = PortOwner.claim(
                "client.listen",
                config.port().listen(),
                () -> new EtcdServer(
                        Sockets.on(node.loops()),
                        config,
                        node.locality().cluster(),
                        node.store(),
                        node.services().use(Coordination.class),
                        metrics,
                        node.audit(),
                        Optional.of(node)));
        Coordination recipes = node.services().use(Coordination.class);
        ServedSpaces served = new ServedSpaces(
                etcdServer,
                store -> recipes.openForSpace(store, node.environment().randomness()));
        // Before the port opens, or the first clients would find no spaces.
        spaces.listen(served);
        try {
            PortOwner.claim("client.listen", config.port().listen(), etcdServer::listen);
        } catch (RuntimeException e) {
            served.close();
            throw e;
        }
        return served;
    }
}
