package meridian.messaging;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.component.ComponentStatus;
import meridian.component.ComponentStatus.State;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.component.RunningComponent;
import meridian.component.Startup;
import meridian.component.Subjects;
import meridian.messaging.bridge.Bridges;
import meridian.messaging.bridge.Requests;
import meridian.messaging.mesh.Mesh;
import meridian.messaging.protocol.Datagrams;
import meridian.messaging.protocol.Rights;
import meridian.messaging.protocol.Server;
import meridian.messaging.route.Broker;
import meridian.messaging.route.FlowControl;
import meridian.messaging.route.MessagingConfig;
import meridian.server.EventLoops;
import meridian.server.Listener;
import meridian.server.Sockets;

/** Messaging on one node. Until a client of any node uses it, it only listens. */
final class RunningMessaging implements RunningComponent {
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration CLOSE_POLL = Duration.ofMillis(20);
    private static final double NEARLY_FULL = 0.9;

    private final NodeContext node;
    private final Broker broker;

    /** Netty's epoll transport reads all that a client has sent once it closes, even while reading is paused. */
    private final Sockets sockets = Sockets.alone(1, EventLoops.Io.NIO);

    private final Server server;
    private final Mesh mesh;
    private final Monitor monitor;

    private final List<Listener> listeners;
    private final Bridges bridges;
    private final CompletableFuture<Boolean> started = new CompletableFuture<>();

    /** Completes on the messaging thread, when it has the current users and bridges, and the other nodes' subscriptions. */
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();

    private volatile boolean caughtUp;
    private volatile boolean closing;
    private volatile List<String> missing = List.of();

    record Details(String listen, int connections, int subscriptions) {}

    RunningMessaging(MessagingConfig config, NodeContext node) {
        this.node = node;
        this.broker = new Broker(node, config, sockets.loops().next());
        this.mesh = new Mesh(broker);
        this.server = new Server(broker, mesh::isBackedUp);
        this.monitor = new Monitor(broker, server);
        this.listeners = List.of(
                node.listeners()
                        .bind(
                                Sockets.on(sockets.loops()),
                                config.port(),
                                config.connectionsMax(),
                                config.udp().map(udp -> new Datagrams(server, udp, ready::isDone))),
                node.listeners()
                        .bind(
                                Sockets.on(sockets.loops()),
                                config.websocketPort(),
                                config.connectionsMax(),
                                Optional.empty()));
        this.bridges = new Bridges(broker, this::start);
        node.api().forUsersOf(Rights.KIND).local(MessagingApi.TOP, (request, _) -> monitor.top(request));
        node.api().serve(bridges);
        node.services().offer(Subjects.class, new Requests(broker, this::start));
        mesh.serve(() -> {
            start();
            publishState();
        });
        started.thenRun(this::begin);
        server.accept(listeners.getFirst(), false, this::start);
        server.accept(listeners.getLast(), true, this::start);
        // A datagram cannot wait for the start.
        if (config.startup() == Startup.ALWAYS || config.udp().isPresent()) {
            start();
        }
    }

    /** Any thread may call it. */
    private CompletableFuture<?> start() {
        started.complete(true);
        return ready;
    }

    private void begin() {
        FlowControl flow = broker.flow();
        node.watchdog().watch("messaging", "loop", flow.loop());
        node.access().onChange(() -> flow.submit(server::reauthorize));
        node.cluster().onChange((_, _) -> flow.submit(this::refresh));
        flow.submit(this::refresh);
        node.jobs().every("catch-up", Duration.ofDays(1), () -> {
            bridges.catchUp();
            caughtUp = true;
            flow.submit(this::publishState);
        });
        sockets.every(TICK, () -> {
            server.checkTimeouts();
            monitor.sample();
            refresh();
            flow.flush();
        });
    }

    private void refresh() {
        mesh.refresh();
        publishState();
    }

    private void publishState() {
        server.update(
                mesh.clientAddresses(),
                closing
                        || node.cluster()
                                .nodes(ClusterMember::draining)
                                .contains(node.links().self()));
        missing = mesh.missing();
        if (caughtUp && !mesh.isSyncing()) {
            ready.complete(true);
        }
    }

    @Override
    public Optional<ComponentStatus> status() {
        Details details = new Details(
                listeners.getFirst().address().toString(),
                server.connections(),
                broker.router().subscriptions());
        ComponentStatus status = state(details).withDetails(details);
        if (broker.router().usedShare() > NEARLY_FULL) {
            status = status.with(Problem.warning(
                            "The memory for subscriptions is nearly full on "
                                    + node.links().self(),
                            "At the limit new ones are refused. End some, or raise messaging.memory on all nodes.")
                    .with("meridian message top", "Shows the clients and their subscriptions."));
        }
        if (bridges.failing().findAny().isPresent()) {
            status = status.with(Problem.warning(
                            "A bridge between a subject and a topic fails on "
                                    + node.links().self(),
                            "Messages do not pass it.")
                    .with("meridian message bridge list", "Shows the error."));
        }
        return Optional.of(status);
    }

    private ComponentStatus state(Details details) {
        String port = details.listen + ": ";
        List<String> unreached = missing;
        if (!started.isDone()) {
            return new ComponentStatus(State.IDLE, port + "waiting for its first client");
        }
        if (!ready.isDone()) {
            return new ComponentStatus(State.STARTING, port + "waiting for the other nodes");
        }
        return unreached.isEmpty()
                ? new ComponentStatus(
                        State.READY,
                        port + Formats.count(details.connections, "connection") + ", "
                                + Formats.count(details.subscriptions, "subscription"))
                : new ComponentStatus(State.DEGRADED, port + "messages may not reach " + Formats.list(unreached));
    }

    @Override
    public List<String> pendingHandover(NodeId member) {
        int left = member.equals(node.links().self()) ? server.connections() : 0;
        return left == 0 ? List.of() : List.of(Formats.count(left, "client") + " to disconnect");
    }

    /** Lame duck mode, until the clients have left and their last messages are passed on. */
    @Override
    public void close() {
        closing = true;
        bridges.close();
        listeners.forEach(Listener::unbind);
        CompletableFuture<Boolean> drained = new CompletableFuture<>();
        Runnable check = () -> {
            if (server.connections() == 0 && mesh.queuedBytes() == 0 && bridges.isFlushed()) {
                drained.complete(true);
            }
        };
        broker.flow().submit(this::publishState);
        broker.flow().submit(check);
        sockets.every(CLOSE_POLL, check);
        drained.completeOnTimeout(false, broker.config().lameDuck().plus(TICK).toMillis(), TimeUnit.MILLISECONDS)
                .join();
        listeners.forEach(Listener::close);
        sockets.close();
    }
}
