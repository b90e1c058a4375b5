package meridian.node;

import static meridian.server.Refusal.Code.REFUSED;

import io.netty.handler.ssl.SslContext;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.access.AuditLog;
import meridian.access.RefusalLimit;
import meridian.api.Api;
import meridian.api.ClusterLocks;
import meridian.api.Endpoints;
import meridian.api.StoreReplies;
import meridian.base.Bytes;
import meridian.base.DiskReserve;
import meridian.base.Encryption;
import meridian.base.Environment;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.cluster.JobScheduler;
import meridian.cluster.Jobs;
import meridian.cluster.Site;
import meridian.command.ApiCall;
import meridian.component.AdminAuth;
import meridian.component.Component;
import meridian.component.ComponentServices;
import meridian.component.ComponentStatus;
import meridian.component.DamagedCopies;
import meridian.component.DiskAlarm;
import meridian.component.HealthCheck;
import meridian.component.ImpactReport;
import meridian.component.Listeners;
import meridian.component.NodeContext;
import meridian.component.NodeLocality;
import meridian.component.NodeReport;
import meridian.component.NodeSettings;
import meridian.component.PendingRestore;
import meridian.component.Quarantine;
import meridian.component.RunningComponent;
import meridian.net.LinkShape;
import meridian.net.NettyTransport;
import meridian.net.TransportConfig;
import meridian.net.TransportSecurity;
import meridian.node.access.AccessApi;
import meridian.node.application.Applications;
import meridian.node.pki.Pki;
import meridian.raft.RaftConfig;
import meridian.raft.RatisReplicator;
import meridian.raft.Replicator;
import meridian.raft.log.DamagedLog;
import meridian.server.AdminHandler;
import meridian.server.CarrierGuard;
import meridian.server.EventLoops;
import meridian.server.HttpServer;
import meridian.server.Metrics;
import meridian.server.PortConfig;
import meridian.server.PortOwner;
import meridian.server.Refusal;
import meridian.server.ReloadedFiles;
import meridian.server.Sockets;
import meridian.server.Tasks;
import meridian.server.Watchdog;
import meridian.server.sandbox.Sandboxes;
import meridian.store.ReplicatedStore;
import meridian.store.log.FeatureLevel;
import meridian.store.rocks.DamagedData;
import meridian.store.rocks.StorageConfig;
import meridian.store.state.StoreMachine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One node: its transport, its store and its components, started in that order. */
public final class Node implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    /** With one loop, a slow client request would stall the group, even on a single processor. */
    private static final int EVENT_LOOPS_MIN = 2;

    /** The requests of the administration API may take a tenth of the heap. */
    private static final int API_HEAP_SHARE = 10;

    private static final Duration WATCHDOG_INTERVAL = Duration.ofSeconds(1);

    private final NodeConfig config;
    private final Environment ports;
    private final BiConsumer<String, Throwable> fatal;
    private final DamagedCopies copies;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private volatile Map<String, RunningComponent> running = Map.of();
    private final Map<String, ComponentContext> contexts = new ConcurrentHashMap<>();
    private final CompletableFuture<ComponentContext.Replicated> replicated = new CompletableFuture<>();
    private final CompletableFuture<ImpactSurvey> survey = new CompletableFuture<>();
    private volatile @Nullable Function<String, ComponentContext> newContext;

    private Node(NodeConfig config, Environment ports, BiConsumer<String, Throwable> fatal, DamagedCopies copies) {
        this.copies = copies;
        this.config = config;
        this.ports = ports;
        this.fatal = fatal;
    }

    /**
     * Starts a node in its data folder, which the caller closes after the node. A node whose data is missing or
     * damaged may block here waiting for its peers.
     *
     * @param file the configuration file, watched for changes
     * @param fatal called with the cause when the node cannot continue
     * @throws Refusal if it cannot start
     */
    public static Node start(
            NodeConfig config,
            Optional<Path> file,
            DataFolder folder,
            Environment ports,
            BiConsumer<String, Throwable> fatal)
            throws InterruptedException {
        DamagedCopies copies =
                new DamagedCopies(config.node().id(), config.node().data(), ports.disk(), ports.ticker());
        folder.reportRepair(copies);
        DefaultSpaceRepair repair = new DefaultSpaceRepair(folder, ports, copies);
        for (boolean mayRepair = true; ; mayRepair = false) {
            repair.setAsideIfDecided();
            Node node = new Node(config, ports, fatal, copies);
            try {
                node.open(folder, file, repair);
                return node;
            } catch (DamagedData | DamagedLog e) {
                try (node) {
                    if (!mayRepair || node.context().isStoreOpen()) {
                        throw DataFolder.damaged(config.node().id(), e);
                    }
                    repair.decide(e, node.context().links(), node.raftConfig(folder));
                }
            } catch (Replicator.WritesLost e) {
                node.close();
                throw new Refusal(
                        REFUSED,
                        config.node().id() + " will not start: " + e.getMessage()
                                + ". Copy its data folder. To accept the loss: ./meridian up --rejoin "
                                + config.node().id(),
                        e);
            } catch (RuntimeException | InterruptedException e) {
                node.close();
                throw e;
            }
        }
    }

    /** Starts the parts that need no store. */
    private JobScheduler openRuntime(DataFolder folder, Optional<Path> file) throws InterruptedException {
        int threads = config.node().eventLoops() == 0
                ? Math.max(EVENT_LOOPS_MIN, Runtime.getRuntime().availableProcessors())
                : config.node().eventLoops();
        EventLoops loops = keep(EventLoops.start(threads, EventLoops.Io.AUTO));
        TransportConfig links = transportConfig(folder.encryption());
        NettyTransport transport = keep(PortOwner.claim(
                "peer.listen",
                config.peer().port().listen(),
                () -> NettyTransport.start(Sockets.on(loops), links, ports.ticker(), ports.randomness())));
        config.links()
                .delays()
                .forEach((to, delay) -> transport.shape(new NodeId(to), LinkShape.delayed(delay, Duration.ZERO)));
        Metrics metrics = keep(new Metrics(ports.ticker()).withProcess());
        JobScheduler scheduler = keep(new JobScheduler(metrics.registry(), ports.randomness()));
        if (config.encryption().isPresent()) {
            add("encryption", new EncryptionStatus(config.node(), folder.encryption()));
        }
        CarrierGuard.start();
        Watchdog watchdog = keep(new Watchdog(WATCHDOG_INTERVAL));
        loops.all().forEach(loop -> watchdog.watch("network", "loop", loop));

        DiskAlarm diskAlarm = new DiskAlarm(
                new DiskReserve(
                        ports.disk(), config.node().data(), config.node().diskReserve()),
                transport,
                ports.ticker());
        add("disk", diskAlarm);

        NodeSettings settings = new NodeSettings(
                raftConfig(folder),
                config.store().limits(),
                config.access(),
                links.security(),
                config.peer().secretFile(),
                config.encryption(),
                config.cluster().keepDeleted());
        NodeLocality locality = new NodeLocality(
                config.cluster().name(),
                config.node().id().name(),
                config.node().region(),
                config.node().zone(),
                settings.raft().self().peer().host());
        PendingRestore restore = new PendingRestore(ports.disk(), config.node().data());
        ComponentServices services = new ComponentServices();
        services.offer(DamagedCopies.class, copies);
        Sandboxes sandboxes = keep(new Sandboxes(
                config.node().sandbox(), config.node().data().resolve("sandbox"), config.privatePaths(file)));
        newContext = name -> new ComponentContext(
                name,
                new Jobs(name, scheduler, () -> context().store().group()),
                new Listeners(
                        name,
                        loops,
                        ports.disk(),
                        () -> context().access().state().enabled()),
                locality,
                settings,
                config.node().data(),
                ports,
                loops,
                transport,
                metrics,
                watchdog,
                diskAlarm,
                folder.encryption(),
                sandboxes,
                restore,
                services,
                fatal,
                replicated);
        return scheduler;
    }

    private void open(DataFolder folder, Optional<Path> file, DefaultSpaceRepair repair) throws InterruptedException {
        long started = ports.ticker().nanos();
        JobScheduler scheduler = openRuntime(folder, file);
        NodeContext context = context();
        NettyTransport transport = context.links();
        Metrics metrics = context.metrics();
        startComponents(true);
        StorageConfig storage =
                config.store().storage().with(folder.encryption()).sharing();
        ReplicatedStore store = openStore(folder, storage, transport, context.environment());
        repair.awaitRebuilt(store, raftConfig(folder).self());
        stopIfBarred(folder, transport);
        String ownerSecret = store.control().issueOwnerSecret();
        store.control().onRoleChange(scheduler::roleChanged);
        Site site = new Site(
                config.node().id(), config.node().region(), config.node().zone());
        Cluster cluster = keep(new Cluster(
                site,
                transport,
                store.control(),
                keep(context.jobs()),
                context.environment(),
                config.cluster().deadAfter()));

        AuditLog audit = keep(AuditLog.open(
                folder.audit(),
                config.audit(),
                ports.disk(),
                context.environment().clock()));

        Supplier<Duration> uptime = () -> ports.ticker().since(started);
        Supplier<Optional<CertificateLife>> certificate = () -> CertificateLife.shortest(
                config, ports.disk(), context.environment().clock().unixMillis());
        LargestFolders largest = new LargestFolders(config, ports);
        context.jobs().every("largest-folders", Duration.ofSeconds(10), largest::update);
        StatusPage status = new StatusPage(
                config,
                uptime,
                store::status,
                transport::links,
                cluster::members,
                certificate,
                this::statuses,
                () -> running.values(),
                () -> survey.thenCompose(ImpactSurvey::faultTolerance),
                context.sandboxes(),
                largest,
                ports.disk());
        Quarantine quarantine = new Quarantine(
                cluster,
                contextOf(Quarantine.NAME).jobs(),
                ports.disk(),
                config.node().data());
        add(Quarantine.NAME, quarantine);
        add(DamagedCopies.NAME, copies);
        Jobs exchanges = contextOf(RevertedDisks.NAME).jobs();
        add(
                RevertedDisks.NAME,
                new RevertedDisks(cluster, exchanges, ports, config.node().data()));
        keep(exchanges);
        keep(contextOf(DamagedCopies.NAME).jobs()).every("expire", Duration.ofMinutes(1), copies::expire);
        replicated.complete(new ComponentContext.Replicated(
                cluster,
                store.control(),
                new Api(
                        new NodeApiContext(context, new ClusterLocks(cluster, store.control(), ports.randomness())),
                        Runtime.getRuntime().maxMemory() / API_HEAP_SHARE),
                new RefusalLimit(audit, ports.ticker(), context.diskAlarm()::wasAtReserve),
                status,
                quarantine));
        context.api().setStarting(true);
        context.api()
                .forAllUsers()
                .local(NodeReport.PORTS, (_, _) -> context.report().ports().toArray(NodeReport.Port[]::new));
        quarantine.register(context);
        new AccessApi(context).register();
        Pki pki = new Pki(contextOf(Pki.NAME), config);
        add(Pki.NAME, pki);
        keep(contextOf(Pki.NAME).jobs());
        pki.start(() -> running.values());
        Applications applications = new Applications(contextOf(Applications.NAME), config);
        startComponents(false);
        add(Applications.NAME, applications.register());
        keep(contextOf(Applications.NAME).jobs());
        add(MemberMoves.NAME, new MemberMoves(contextOf(MemberMoves.NAME)));
        keep(contextOf(MemberMoves.NAME).jobs());
        add(Survivor.NAME, new Survivor(contextOf(Survivor.NAME), running));
        keep(contextOf(Survivor.NAME).jobs());
        file.ifPresent(path -> add("config", new ConfigReload(config, path, store.control(), running, ports.disk())));
        survey.complete(new ImpactSurvey(context, running, this::statuses));
        add(ImpactReport.COMPONENT, survey.join());
        add(ResidencySurvey.NAME, new ResidencySurvey(contextOf(ResidencySurvey.NAME), running));
        MemberDrain drain = new MemberDrain(cluster, running);
        Endpoints api = context.api().forRoot();
        api.local(
                ClusterApi.DRAIN,
                (_, member) -> drain.pending(Refusal.unlessValid("member", () -> new NodeId(member)))
                        .toArray(String[]::new));
        api.audited(
                ClusterApi.FINISH_UPGRADE,
                (_, _) -> StoreReplies.await(store.control().raiseFeatureLevel(FeatureLevel.NEWEST))
                        .value());
        context.api().setStarting(false);
        NodeMetrics.bind(metrics, uptime, certificate, config.openPorts().size());
        NodeMetrics.bindNode(metrics, config, ports.disk());
        NodeMetrics.bindComponents(metrics, this::statuses);
        NodeMetrics.bindStore(metrics, store);
        NodeMetrics.bindMemory(metrics, storage.memory());
        NodeMetrics.bindLinks(metrics, transport::links);
        openOperatorsPort(
                context.loops(),
                Map.of(
                        "GET /health",
                        new HealthPage(new HealthCheck(store)),
                        "GET /ready",
                        new ReadyPage(new HealthCheck(store), this::statuses),
                        "GET /status",
                        AdminHandler.of(status::show),
                        "GET /metrics",
                        AdminHandler.of(metrics::response),
                        "POST /links",
                        new LinkPage(config.links(), transport, context.access(), new AdminAuth(context))));
        config.openPorts()
                .forEach(port -> LOG.warn(
                        "{} can be reached from other machines WITHOUT TLS AND LOGIN, because node.allow-insecure is set: traffic can be intercepted, and while access control is off every client has full access. Configure TLS and remove the setting",
                        port));
        LOG.info(
                "{} started: client={} admin={}",
                config.node().id(),
                config.client().listen(),
                config.metrics().listen());
        folder.announce(config.client().url(), ownerSecret);
    }

    /**
     * A clone of a machine would vote and acknowledge writes in the name of its original, and the members that a cluster has given up
     * could be a majority of their own. So their components must not start.
     */
    private void stopIfBarred(DataFolder folder, NettyTransport transport) throws InterruptedException {
        CompletableFuture<NodeId> witness = transport.watchForDuplicate();
        CompletableFuture<NodeId> survivor = transport.fencedBy();
        if (witness.isDone()) {
            throw folder.markDuplicate(witness.join(), ports.disk());
        }
        if (survivor.isDone()) {
            throw folder.markFenced(survivor.join(), ports.disk());
        }
        witness.thenAcceptAsync(
                peer -> fatal.accept("This node is running twice", folder.markDuplicate(peer, ports.disk())),
                Tasks.VIRTUAL);
        survivor.thenAcceptAsync(
                peer -> fatal.accept("This node is fenced", folder.markFenced(peer, ports.disk())), Tasks.VIRTUAL);
    }

    /** Returns the services that the node and its components provide. */
    public NodeContext context() {
        return contextOf("node");
    }

    /** Returns nothing unless the component with this name has started. */
    public Optional<RunningComponent> component(String name) {
        return Optional.ofNullable(running.get(name));
    }

    private void startComponents(boolean beforeStore) throws InterruptedException {
        for (ConfiguredComponent<?> each : config.components()) {
            if (each.component().startsBeforeStore() == beforeStore) {
                start(each);
            }
        }
    }

    private void start(ConfiguredComponent<?> configured) throws InterruptedException {
        Component<?> component = configured.component();
        NodeContext own = contextOf(component.name());
        try {
            add(component.name(), configured.start(own));
        } finally {
            keep(own.jobs());
        }
    }

    private ComponentContext contextOf(String component) {
        return contexts.computeIfAbsent(component, Objects.requireNonNull(newContext, "set by start"));
    }

    private Map<String, ComponentStatus> statuses() {
        Map<String, ComponentStatus> statuses = new LinkedHashMap<>();
        context()
                .watchdog()
                .errors()
                .forEach((name, error) -> statuses.put(name, new ComponentStatus(ComponentStatus.State.FAILED, error)));
        running.forEach((name, component) ->
                contextOf(name).statusOf(component).ifPresent(status -> statuses.put(name, status)));
        return statuses;
    }

    private void add(String name, RunningComponent component) {
        Map<String, RunningComponent> more = new LinkedHashMap<>(running);
        more.put(name, keep(component));
        running = more;
    }

    /** @param known with the clock used for timestamps */
    private ReplicatedStore openStore(
            DataFolder folder, StorageConfig storage, NettyTransport transport, Environment known)
            throws InterruptedException {
        StoreMachine machine = keep(StoreMachine.open(folder.store(), storage, known.disk()));
        RatisReplicator replicator = keep(RatisReplicator.open(
                raftConfig(folder), transport, machine, known.clock(), known.ticker(), known.disk(), fatal));
        return keep(ReplicatedStore.open(
                machine,
                replicator,
                config.store().limits(),
                config.access(),
                known.clock(),
                known.ticker(),
                known.randomness()));
    }

    private void openOperatorsPort(EventLoops loops, Map<String, AdminHandler> pages) {
        Map<String, AdminHandler> all = new HashMap<>(pages);
        // The console uses the administration API on this port.
        AdminHandler api = new AdminAuth(context())
                .forUsers(
                        (http, caller) -> context().api().respond(http, caller).join());
        Stream.of("GET", "PUT", "POST", "DELETE").forEach(method -> all.put(method + " " + ApiCall.PREFIX + "*", api));
        running.forEach((name, component) -> {
            component.pages().forEach((request, page) -> all.put(request.replaceFirst(" ", " /api/" + name), page));
            all.putAll(component.pagesByPath());
        });
        PortConfig port = config.metrics().plainOnLoopback();
        keep(PortOwner.claim("metrics.listen", port.listen(), () -> {
            Optional<ReloadedFiles<SslContext>> tls = port.tls().map(files -> MetricsTls.open(files, ports.disk()));
            return HttpServer.start(loops, "metrics.listen", port.listen(), tls, all);
        }));
    }

    private TransportConfig transportConfig(Encryption encryption) {
        TransportSecurity security = config.peer()
                .port()
                .tls()
                .<TransportSecurity>map(TransportSecurity.Tls::new)
                .or(() -> config.peer()
                        .secretFile()
                        .map(file -> Refusal.unlessReadable("peer.secret-file", file, ports.disk(), Node::secret)))
                .orElseGet(TransportSecurity.PlainText::new);
        return new TransportConfig(
                config.node().id(),
                // A node with another data key could not read the log, so the handshake must reject it.
                config.cluster().name() + (encryption.isEnabled() ? " with data key " + encryption.keyId() : ""),
                config.peer().port().listen(),
                security,
                config.peer().limits(),
                config.links().shapingAllowed());
    }

    private static TransportSecurity secret(byte[] file) {
        return new TransportSecurity.SharedSecret(Bytes.utf8(new String(file, StandardCharsets.US_ASCII).strip()));
    }

    private RaftConfig raftConfig(DataFolder folder) {
        Membership membership = Membership.of(config, folder.identity().incarnation(), ports.disk());
        return new RaftConfig(
                folder.raft(),
                config.cluster().name(),
                membership.self(),
                membership.founders(),
                config.raft().timeouts(),
                config.raft().limits(),
                config.raft().appendsInFlight());
    }

    private <T extends AutoCloseable> T keep(T part) {
        opened.push(part);
        return part;
    }

    /** Closes all resources in reverse order. A failure to close one does not affect the others. */
    @Override
    public void close() {
        running.values().forEach(RunningComponent::stopping);
        while (!opened.isEmpty()) {
            AutoCloseable part = opened.pop();
            try {
                part.close();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (Exception e) {
                LOG.warn("{} did not close cleanly", part.getClass().getSimpleName(), e);
            }
        }
    }
}
