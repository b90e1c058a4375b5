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
import meridian.base.Environment;
import meridian.edge.proxy.ConfigSnapshot;
import meridian.edge.proxy.Proxy;
import meridian.edge.service.Service;
import meridian.edge.socket.Loops;
import meridian.edge.socket.TcpRelay;
import meridian.edge.socket.UdpRelay;
import org.jspecify.annotations.Nullable;

/**
 * A gateway that runs. Its configuration can be changed at any time: requests under way go on as they began, and what did
 * not change, such as connections and what is known of endpoints, stays.
 */
public final class Gateway implements AutoCloseable {
    /** How long clients may take to read what is on its way to them when all ends. */
    private static final Duration LAST_ANSWERS_MAX = Duration.ofSeconds(5);

    private final GatewayContext context;
    private final Environment ports;
    private final Planner planner;
    private final Loops loops;
    private final Proxy proxy;
    private final ServiceMetrics serviceMetrics;
    private final Map<String, GatewayListener> entrances = new LinkedHashMap<>();
    /** Connections and clients of datagrams that are being relayed. */
    private final LongAdder relayed = new LongAdder();

    private GatewayConfig config;
    private volatile ConfigSnapshot snapshot;
    private volatile boolean draining;
    private @Nullable Admin admin;

    private Gateway(GatewayConfig config, GatewayContext context) {
        this.context = context;
        this.ports = context.ports();
        this.config = config;
        this.loops = Loops.start(config.loops(), context.loops());
        this.planner = new Planner(context, loops, config);
        this.snapshot = planner.snapshot(config);
        this.serviceMetrics = new ServiceMetrics(context.metrics(), () -> snapshot.services());
        this.proxy = new Proxy(loops, () -> snapshot, () -> draining, ports.ticker(), ports.clock(), ports.disk());
    }

    /**
     * @throws IllegalArgumentException when something in the configuration cannot be had, such as a port
     */
    public static Gateway start(GatewayConfig config, GatewayContext context) {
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
    }

    /**
     * Works by another configuration from now on.
     *
     * @throws IllegalArgumentException with what cannot be had; all is as it was then
     */
    public synchronized void apply(GatewayConfig next) {
        try {
            use(next);
        } catch (IllegalArgumentException e) {
            // Services and others have changed already, each by itself.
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
    }

    private void openEntrances(GatewayConfig wanted) {
        if (wanted.listeners().isEmpty()) {
            throw new IllegalArgumentException("there are no listeners, so nobody could come in: add one");
        }
        makeRoom(wanted.listeners());
        Map<String, GatewayListener> next = new LinkedHashMap<>();
        List<GatewayListener> added = new ArrayList<>();
        try {
            wanted.listeners().forEach((name, each) -> {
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

    /** Who goes leaves his port before those come who may want it. If they cannot come he is let in again. */
    private void makeRoom(Map<String, GatewayListenerConfig> wanted) {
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
            case HTTP -> new TcpGatewayListener(wanted, _ -> proxy.newHost(name), loops, ports.disk());
            case TCP -> new TcpGatewayListener(wanted, now -> relay(name, now), loops, ports.disk());
            case UDP ->
                new UdpGatewayListener(
                        wanted,
                        now -> UdpRelay.open(loops, now.listener().address(), now.udp(), destinations(name, now)));
        };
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
            admin = new Admin(wanted.admin().get(), this, context.metrics(), loops);
        }
    }

    /** Where a listener listens, with the port that was chosen for it if it asked for any. */
    public synchronized InetSocketAddress address(String listener) {
        return Objects.requireNonNull(entrances.get(listener), listener + " is no listener")
                .address();
    }

    /** Where operators ask and steer it, if they may, with the port that was chosen if any would do. */
    synchronized Optional<InetSocketAddress> adminAddress() {
        return Optional.ofNullable(admin).map(Admin::address);
    }

    GatewayControl control() {
        return new GatewayControl(this, planner.metrics());
    }

    Map<String, Service> services() {
        return snapshot.services();
    }

    /** Accepts no new connections, and lets clients go after the request that they are at. */
    public synchronized void drain() {
        draining = true;
        entrances.values().forEach(GatewayListener::close);
        proxy.drain();
    }

    boolean isDraining() {
        return draining;
    }

    /** How many requests are under way, and what else is relayed. */
    public long underWay() {
        return proxy.underWay() + relayed.sum();
    }

    /** Ends also what is under way; see {@link #drain}. */
    @Override
    public synchronized void close() {
        serviceMetrics.close();
        if (admin != null) {
            admin.close();
        }
        drain();
        proxy.seeOff(LAST_ANSWERS_MAX);
        // What becomes of the last ones is still written down.
        loops.closeConnections();
        planner.close();
        loops.close();
    }
}
