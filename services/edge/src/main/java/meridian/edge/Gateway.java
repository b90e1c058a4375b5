package meridian.edge;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import meridian.base.Address;
import meridian.base.Environment;
import meridian.component.Problem;
import meridian.edge.acme.AcmeCertificate;
import meridian.edge.proxy.ConfigSnapshot;
import meridian.edge.proxy.Proxy;
import meridian.edge.proxy.Tiers;
import meridian.edge.service.Service;
import meridian.edge.socket.KeyFiles;
import meridian.edge.socket.Loops;
import meridian.edge.socket.QuicListener;
import meridian.edge.socket.TcpRelay;
import meridian.edge.socket.UdpRelay;
import meridian.server.CarrierGuard;
import org.jspecify.annotations.Nullable;

/**
 * A running gateway. It can be reconfigured at any time: requests in flight keep their configuration, and unchanged
 * state, such as connections and endpoint statistics, is kept.
 */
public final class Gateway implements AutoCloseable {
    /** How long clients may take to read pending responses at shutdown. */
    private static final Duration LAST_RESPONSES_MAX = Duration.ofSeconds(5);

    private final GatewayContext context;
    private final Environment ports;
    private final Planner planner;
    private final Loops loops;
    private final Proxy proxy;
    private final ServiceMetrics serviceMetrics;
    private final Map<String, GatewayListener> entrances = new LinkedHashMap<>();
    /** Relayed TCP connections and UDP sessions. */
    private final LongAdder relayed = new LongAdder();

    private GatewayConfig config;
    private volatile ConfigSnapshot snapshot;
    private volatile boolean draining;
    private @Nullable Admin admin;

    private Gateway(GatewayConfig config, GatewayContext context) {
        this.context = context;
        this.ports = context.environment();
        this.config = config;
        this.loops = Loops.start(config.loops(), context.loops(), context.privateNetwork());
        this.planner = new Planner(context, loops, config);
        context.node().ifPresent(node -> node.tiers().refresh());
        try {
            this.snapshot = planner.snapshot(config);
        } catch (IllegalArgumentException e) {
            planner.close();
            loops.close();
            throw e;
        }
        this.serviceMetrics = new ServiceMetrics(context.metrics(), () -> snapshot.services(), planner.cdn());
        this.proxy = new Proxy(loops, () -> snapshot, () -> draining, ports.ticker(), ports.clock());
    }

    /** @throws IllegalArgumentException if a configured resource, such as a port, is unavailable */
    public static Gateway start(GatewayConfig config, GatewayContext context) {
        CarrierGuard.start();
        Gateway gateway = new Gateway(config, context);
        try {
            gateway.open();
            return gateway;
        } catch (IllegalArgumentException e) {
            gateway.close();
            throw e;
        }
    }

    private synchronized void open() {
        openAdmin(config);
        openEntrances(config);
        planner.cdn().acme().start();
        context.node().ifPresent(node -> node.attach(this, proxy));
    }

    /**
     * Switches to another configuration.
     *
     * @throws IllegalArgumentException if a resource is unavailable; nothing changes then
     */
    public synchronized void apply(GatewayConfig next) {
        try {
            use(next);
        } catch (IllegalArgumentException e) {
            // Services and other parts have already been updated individually.
            use(config);
            throw e;
        }
        config = next;
    }

    private void use(GatewayConfig wanted) {
        ConfigSnapshot next = planner.snapshot(wanted);
        openAdmin(wanted);
        openEntrances(wanted);
        snapshot = next;
        planner.serves(wanted);
        planner.cdn().acme().start();
    }

    synchronized void regionsChanged() {
        planner.regionsChanged();
    }

    private void openEntrances(GatewayConfig wanted) {
        if (wanted.listeners().isEmpty()) {
            throw new IllegalArgumentException("there are no listeners: add one");
        }
        freeCapacity(wanted.listeners());
        Map<String, GatewayListener> next = new LinkedHashMap<>();
        List<GatewayListener> added = new ArrayList<>();
        List<KeyFiles> ordered =
                planner.cdn().acme().all().stream().map(AcmeCertificate::files).toList();
        try {
            wanted.listeners().forEach((name, configured) -> {
                GatewayListenerConfig each = configured.withOrdered(ordered);
                GatewayListener known = entrances.get(name);
                if (known == null || !known.canBecome(each)) {
                    known = open(name, each);
                    added.add(known);
                } else {
                    known.change(each);
                }
                next.put(name, known);
            });
        } catch (IllegalArgumentException e) {
            added.forEach(GatewayListener::close);
            throw e;
        }
        entrances.values().stream().filter(open -> !next.containsValue(open)).forEach(GatewayListener::close);
        entrances.clear();
        entrances.putAll(next);
    }

    /** Closes removed listeners first, since new ones may need their ports. They are reopened if the new ones fail. */
    private void freeCapacity(Map<String, GatewayListenerConfig> wanted) {
        Set<Integer> ports = wanted.values().stream()
                .map(each -> each.listener().address().port())
                .collect(Collectors.toSet());
        entrances.entrySet().removeIf(open -> {
            GatewayListenerConfig now = open.getValue().config();
            GatewayListenerConfig next = wanted.get(open.getKey());
            boolean isGoing = next == null || !open.getValue().canBecome(next);
            boolean isInTheWay =
                    isGoing && ports.contains(now.listener().address().port());
            if (isInTheWay) {
                open.getValue().close();
            }
            return isInTheWay;
        });
    }

    private GatewayListener open(String name, GatewayListenerConfig wanted) {
        return switch (wanted.protocol()) {
            case HTTP -> openHttp(name, wanted);
            case TCP -> new TcpGatewayListener(wanted, now -> relay(name, now), loops, ports.disk());
            case UDP ->
                new UdpGatewayListener(
                        wanted,
                        now -> UdpRelay.open(loops, now.listener().address(), now.udp(), destinations(name, now)));
        };
    }

    private GatewayListener openHttp(String name, GatewayListenerConfig wanted) {
        GatewayListener tcp = new TcpGatewayListener(wanted, _ -> proxy.newHost(name), loops, ports.disk());
        if (!wanted.http3()) {
            return tcp;
        }
        return new Http3GatewayListener(
                tcp,
                address -> new QuicListener(
                        loops,
                        address,
                        wanted.listener(),
                        snapshot.http().streamsMax(),
                        ports,
                        connection -> proxy.serveHttp3(name, connection)));
    }

    private TcpRelay relay(String name, GatewayListenerConfig wanted) {
        ServiceDestinations destinations = destinations(name, wanted);
        return new TcpRelay(
                loops, wanted.tcp(), destinations, Optional.ofNullable(planner.tlsTo(destinations.service())));
    }

    private ServiceDestinations destinations(String name, GatewayListenerConfig wanted) {
        return new ServiceDestinations(
                name,
                planner.service(wanted.service().orElseThrow()),
                () -> snapshot.observer(),
                ports.ticker(),
                relayed);
    }

    private void openAdmin(GatewayConfig wanted) {
        if (admin != null && !wanted.admin().equals(Optional.of(admin.wanted()))) {
            admin.close();
            admin = null;
        }
        if (admin == null && wanted.admin().isPresent()) {
            admin = new Admin(wanted.admin().get(), this, wanted.adminToken(), context, loops);
        }
        if (admin != null) {
            admin.requireToken(wanted.adminToken());
        }
    }

    /** Returns a listener's bound address, with the actual port if it was configured as 0. */
    public synchronized InetSocketAddress address(String listener) {
        return Objects.requireNonNull(entrances.get(listener), listener + " is not a listener")
                .address();
    }

    /** Returns the bound port of each listener. */
    synchronized Map<String, Integer> ports() {
        return entrances.keySet().stream()
                .collect(Collectors.toMap(name -> name, name -> address(name).getPort()));
    }

    synchronized List<Address> addresses() {
        return entrances.values().stream()
                .map(each -> new Address(
                        each.config().listener().address().host(),
                        each.address().getPort()))
                .toList();
    }

    /** Returns the admin listener's bound address, if it is enabled. */
    synchronized Optional<InetSocketAddress> adminAddress() {
        return Optional.ofNullable(admin).map(Admin::address);
    }

    GatewayControl control() {
        return new GatewayControl(this, planner.metrics());
    }

    /** Returns the cluster's regions, nearest first. A standalone gateway has none. */
    List<Tiers.Region> regions() {
        return context.node().map(node -> node.tiers().regions()).orElse(List.of());
    }

    List<Problem> certificateProblems() {
        return context.node()
                .map(node -> node.hosts().problems(cdn().acme().all()))
                .orElse(List.of());
    }

    CdnPlanner cdn() {
        return planner.cdn();
    }

    Map<String, Service> services() {
        return snapshot.services();
    }

    /** Stops accepting connections, and closes existing ones after their current request. */
    public synchronized void drain() {
        draining = true;
        entrances.values().forEach(GatewayListener::close);
        proxy.drain();
    }

    boolean isDraining() {
        return draining;
    }

    /** Returns the number of requests in flight, plus relayed connections. */
    public long underWay() {
        return proxy.underWay() + relayed.sum();
    }

    /** Stops the gateway, and aborts requests in flight; see {@link #drain}. */
    @Override
    public void close() {
        // Outside the lock, because it waits for a job that takes it.
        context.node().ifPresent(GatewayNode::detach);
        stop();
    }

    private synchronized void stop() {
        serviceMetrics.close();
        if (admin != null) {
            admin.close();
        }
        drain();
        proxy.seeOff(LAST_RESPONSES_MAX);
        // The last requests are still logged.
        loops.closeConnections();
        planner.close();
        loops.close();
    }
}
