package meridian.component;

import io.netty.channel.ChannelHandler;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import meridian.access.AuditTrail;
import meridian.base.Address;
import meridian.base.Clock;
import meridian.base.Encryption;
import meridian.base.Environment;
import meridian.cluster.Cluster;
import meridian.cluster.JobScheduler;
import meridian.cluster.Jobs;
import meridian.cluster.SystemState;
import meridian.net.Transport;
import meridian.net.TransportSecurity;
import meridian.server.EventLoops;
import meridian.server.Listener;
import meridian.server.Metrics;
import meridian.server.PortConfig;
import meridian.server.Sockets;
import meridian.server.TlsFiles;
import meridian.server.Watchdog;
import meridian.store.GroupControl;
import meridian.store.Store;
import org.jspecify.annotations.Nullable;

/**
 * Services that a node provides to its components. A component registers its own services here, and later components
 * look them up by type.
 */
public final class NodeContext {
    /** The requests of operations may take a tenth of the heap. */
    private static final int OPERATIONS_HEAP_SHARE = 10;

    private final String cluster;
    private final Path folder;
    private final Environment ports;
    private final EventLoops loops;
    private final Transport links;
    private final Metrics metrics;
    private final BiConsumer<String, Throwable> fatal;
    private final Operations operations;
    private final Map<Class<?>, Object> offers;
    private final String component;
    private final Jobs jobs;
    private @Nullable SystemState state;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    /**
     * @param ports the machine's environment
     * @param fatal called with the cause when the node cannot continue
     */
    public NodeContext(
            String cluster,
            Path folder,
            Environment ports,
            EventLoops loops,
            Transport links,
            Metrics metrics,
            JobScheduler scheduler,
            BiConsumer<String, Throwable> fatal) {
        this.cluster = cluster;
        this.folder = folder;
        this.ports = ports;
        this.loops = loops;
        this.links = links;
        this.metrics = metrics;
        this.fatal = fatal;
        this.operations = new Operations(
                caller -> access().authorizer(caller).isUnlimited(),
                Runtime.getRuntime().maxMemory() / OPERATIONS_HEAP_SHARE);
        this.offers = new ConcurrentHashMap<>();
        this.component = "node";
        this.jobs = new Jobs(component, scheduler, () -> store().group());
        offers.put(JobScheduler.class, scheduler);
    }

    private NodeContext(NodeContext node, String component) {
        this.cluster = node.cluster;
        this.folder = node.folder;
        this.ports = node.ports;
        this.loops = node.loops;
        this.links = node.links;
        this.metrics = node.metrics;
        this.fatal = node.fatal;
        this.operations = node.operations;
        this.offers = node.offers;
        this.component = component;
        this.jobs = new Jobs(component, node.use(JobScheduler.class), () -> store().group());
    }

    /** The context of one component of this node. */
    public NodeContext of(String name) {
        return new NodeContext(this, name);
    }

    /** The members, and calls to them. */
    public Cluster cluster() {
        return use(Cluster.class);
    }

    public Jobs jobs() {
        return jobs;
    }

    /** The component's own keys. */
    public synchronized SystemState state() {
        if (state == null) {
            state = new SystemState(use(GroupControl.class), component);
        }
        return state;
    }

    /** The component's own status, combined with the state of its threads, jobs and ports. */
    public Optional<ComponentStatus> statusOf(RunningComponent running) {
        String stuck = watchdog().errors().get(component);
        if (stuck != null) {
            // Does not call the component, which might block.
            return Optional.of(new ComponentStatus(ComponentStatus.State.FAILED, stuck));
        }
        Optional<ComponentStatus> own = running.status().map(this::withJobErrors);
        return listeners.stream()
                .flatMap(listener -> listener.bindError().stream())
                .findFirst()
                .map(error -> own.orElseGet(() -> new ComponentStatus(ComponentStatus.State.FAILED, error))
                        .failed(error))
                .or(() -> own);
    }

    private ComponentStatus withJobErrors(ComponentStatus own) {
        ComponentStatus status = own;
        for (Map.Entry<String, String> error : jobs.errors().entrySet()) {
            status = status.with(Problem.warning(
                    "The job " + error.getKey() + " of " + component + " fails on " + links.self(), error.getValue()));
        }
        return status;
    }

    /** The name of the node's cluster. */
    public String clusterName() {
        return cluster;
    }

    /** The node's data folder. Each component stores its data in a subfolder of its name. */
    public Path folder() {
        return folder;
    }

    /** The machine's environment, with the node's clock once that is available. */
    public Environment ports() {
        return offers.get(Clock.class) instanceof Clock clock ? ports.with(clock) : ports;
    }

    /** The process's event loops, for a server's {@link Sockets}. */
    public EventLoops loops() {
        return loops;
    }

    /** For messages to the same component on other nodes. */
    public Transport links() {
        return links;
    }

    public Metrics metrics() {
        return metrics;
    }

    public Operations operations() {
        return operations;
    }

    public Store store() {
        return use(Store.class);
    }

    public Callers callers() {
        return new Callers(store().accounts());
    }

    public AccessControl access() {
        return new AccessControl(use(GroupControl.class), ports.clock());
    }

    /** For all data that a component writes to the disk. It is the same on all nodes, and never changes. */
    public Encryption encryption() {
        return use(Encryption.class);
    }

    /** The file with the authorities of the nodes' certificates, if the nodes have any. */
    public Optional<Path> peerAuthorities() {
        return use(TransportSecurity.class) instanceof TransportSecurity.Tls(TlsFiles files)
                ? files.authorities()
                : Optional.empty();
    }

    /** See {@link PendingRestore}. */
    public boolean isRestoring() {
        return use(PendingRestore.class).isPending();
    }

    public DiskAlarm diskAlarm() {
        return use(DiskAlarm.class);
    }

    public Watchdog watchdog() {
        return use(Watchdog.class);
    }

    /** Binds a port on the node's event loops. While another process has it, the component's status is {@code FAILED}. */
    public Listener listen(PortConfig port, int connectionsMax) {
        return listen(Sockets.on(loops), port, connectionsMax);
    }

    /** As above, on other event loops. */
    public Listener listen(Sockets sockets, PortConfig port, int connectionsMax) {
        return listen(sockets, port, connectionsMax, Optional.empty());
    }

    /** As above, optionally with UDP on the same port. */
    public Listener listen(Sockets sockets, PortConfig port, int connectionsMax, Optional<ChannelHandler> datagrams) {
        Listener listener = Listener.bindOrRetry(sockets, component, port, connectionsMax, ports.disk(), datagrams);
        listeners.add(listener);
        return listener;
    }

    /** As above for a {@link PortSpec#auxiliary} port, with TCP and UDP. */
    public Listener listen(
            Sockets sockets, PortSpec port, Address address, int connectionsMax, ChannelHandler datagrams) {
        Listener listener =
                Listener.bindOrRetry(sockets, component + "." + port.key(), address, connectionsMax, datagrams);
        listeners.add(listener);
        return listener;
    }

    public AuditTrail audit() {
        return use(AuditTrail.class);
    }

    /** Reports a fatal failure to the node. */
    public void fail(String what, Throwable failure) {
        fatal.accept(what, failure);
    }

    public <T> void offer(Class<T> type, T thing) {
        if (offers.putIfAbsent(type, thing) != null) {
            throw new IllegalStateException("two components offer a " + type.getSimpleName());
        }
    }

    /** For optional services. */
    public <T> Optional<T> find(Class<T> type) {
        return Optional.ofNullable(offers.get(type)).map(type::cast);
    }

    public <T> T use(Class<T> type) {
        Object found = offers.get(type);
        if (found == null) {
            throw new IllegalStateException(
                    "no started component offers a " + type.getSimpleName() + ": the order of components is wrong");
        }
        return type.cast(found);
    }
}
