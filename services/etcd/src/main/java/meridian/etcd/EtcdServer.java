package meridian.etcd;

import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import meridian.access.AuditTrail;
import meridian.api.Api;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.cluster.Residencies;
import meridian.component.HealthCheck;
import meridian.component.NodeContext;
import meridian.coordination.Coordination;
import meridian.etcd.http.JsonGateway;
import meridian.etcd.http.JsonRoutes;
import meridian.etcd.service.AuthService;
import meridian.etcd.service.ClusterService;
import meridian.etcd.service.CoordinationService;
import meridian.etcd.service.ElectionService;
import meridian.etcd.service.Identity;
import meridian.etcd.service.KvService;
import meridian.etcd.service.LeaderWatch;
import meridian.etcd.service.LeaseService;
import meridian.etcd.service.LockService;
import meridian.etcd.service.MaintenanceService;
import meridian.etcd.service.OpenStreams;
import meridian.etcd.service.WatchReplies;
import meridian.etcd.service.WatchService;
import meridian.server.ReloadedFiles;
import meridian.server.Sockets;
import meridian.server.trace.Tracer;
import meridian.spaces.Spaces;
import meridian.store.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The etcd API server: the services KV, Watch, Lease, Lock, Election, Cluster, Maintenance and Auth, Meridian's
 * extensions Coordination and Access, and gRPC's health service; over gRPC and, for etcd's services, as JSON over
 * HTTP/1.1 on the same port. It serves from {@link #start} until {@link #close}; the underlying store is the caller's
 * and stays open.
 */
public final class EtcdServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdServer.class);

    /** Headroom above the largest request, so that a slightly larger one is still read and refused properly. */
    private static final int MESSAGE_OVERHEAD_BYTES = 512 << 10;

    /** The HTTP/2 flow-control window of a connection. */
    private static final int FLOW_CONTROL_WINDOW = 4 << 20;

    private final EtcdConfig config;
    private final RequestObserver observer;
    private final Sockets sockets;
    private final Optional<ReloadedFiles<SslContext>> tls;
    private final BooleanSupplier requiresLogin;
    private final BlockingThreads blocking;
    private final String cluster;
    private final boolean peerTls;
    private final AuditTrail audit;
    private final Optional<Residencies> residencies;
    private final UnsentResponses unsent;
    private final SpaceRouter router;
    private final Optional<Tracer> tracer;
    private final UnfinishedRequests unfinished;
    private final Served first;
    private final LargeRequests large;
    private final Optional<Api> api;

    /** The services that are the same in all spaces. */
    private final List<ServerServiceDefinition> common = new ArrayList<>();

    private final Server server;

    /** Further spaces, each with its own port if it has one. */
    private final Map<Served, Optional<Server>> further = new ConcurrentHashMap<>();

    /** @param node provides additional spaces, traces and the administration API */
    EtcdServer(
            Sockets sockets,
            EtcdConfig config,
            String cluster,
            Store store,
            Coordination coordination,
            RequestObserver observer,
            AuditTrail audit,
            Optional<NodeContext> node) {
        // First, before starting anything that would have to be stopped again: this fails on bad input.
        this.tls = config.port().tls().map(files -> ClientTls.open(files, Machine.disk()));
        this.requiresLogin =
                () -> node.filter(each -> each.access().state().enabled()).isPresent();
        this.config = config;
        this.observer = observer;
        this.sockets = sockets;
        this.blocking = new BlockingThreads(config.limits());
        this.cluster = cluster;
        this.peerTls = node.flatMap(each -> each.settings().peerTls()).isPresent();
        this.audit = audit;
        this.residencies = node.map(NodeContext::residencies);
        this.tracer = node.flatMap(each -> each.services().find(Tracer.class));
        Optional<Spaces> spaces = node.map(each -> each.services().use(Spaces.class));
        this.unsent = new UnsentResponses(config.limits().responseBytes());
        this.router = new SpaceRouter(
                residencies,
                name -> spaces.filter(all -> all.exists(name) && !name.startsWith(Spaces.INTERNAL))
                        .isPresent());
        this.unfinished = new UnfinishedRequests(config.limits(), config.times(), Machine.ticker());
        this.first = new Served(Spaces.DEFAULT, store, coordination);
        this.large = new LargeRequests(node.map(NodeContext::access), first.interceptor, audit);
        Identity identity = new Identity(cluster, store);
        common.add(new AuthService(identity).definition(first.interceptor));

        this.api = node.map(NodeContext::api);
        this.server = server(first, config.port().listen().port());
        sockets.every(Duration.ofSeconds(1), unfinished);
    }

    /** The services of one space. */
    private final class Served {
        private final String name;
        private final Store store;
        private final OpenStreams streams = new OpenStreams(config.limits().streams());
        private final HealthStatusManager health = new HealthStatusManager();
        private final Sockets timers = Sockets.on(sockets.loops());
        private final AuthInterceptor interceptor;
        private final List<ServerServiceDefinition> services = new ArrayList<>();

        Served(String name, Store store, Coordination coordination) {
            this.name = name;
            this.store = store;
            LeaderWatch leader = new LeaderWatch(store, config.times(), streams, health);
            this.interceptor = new AuthInterceptor(
                    store,
                    leader,
                    residencies
                            .<AuditTrail>map(all -> new SpaceAudit(audit, all, name))
                            .orElse(audit),
                    config,
                    unsent);
            Identity identity = new Identity(cluster, store);
            WatchReplies watchReplies =
                    new WatchReplies(identity, leader, config.limits().requestBytes());
            services.add(new KvService(identity).definition(interceptor));
            services.add(new MaintenanceService(identity, config.times(), blocking.maintenance(), blocking.snapshots())
                    .definition(interceptor));
            if (store.hasLog()) {
                services.add(new WatchService(
                                interceptor, watchReplies, config, streams, sockets.loops(), blocking.watches())
                        .definition());
            }
            if (store.hasLeases()) {
                services.addAll(List.of(
                        new LeaseService(identity, config.limits(), streams).definition(interceptor),
                        new LockService(coordination, identity, streams).definition(interceptor),
                        new ElectionService(coordination, identity, streams).definition(interceptor),
                        new CoordinationService(coordination, streams).definition(interceptor)));
            }
            leader.run();
            timers.every(config.times().leaderCheckInterval(), leader);
        }

        void end() {
            timers.closeAll();
            streams.endAll(EtcdErrors.STOPPED);
        }
    }

    /**
     * Serves an additional space, until the returned action is run.
     *
     * @param port its own; 0 for none
     */
    Runnable serve(String name, Store store, Coordination coordination, int port) {
        Served space = new Served(name, store, coordination);
        router.add(name, store, space.services);
        Optional<Server> own = port == 0 ? Optional.empty() : listen(space, port);
        further.put(space, own);
        return () -> {
            router.remove(name);
            further.remove(space);
            space.end();
            own.ifPresent(Server::shutdownNow);
        };
    }

    /** Returns the addresses of the spaces that have ports of their own. */
    List<Address> addressesOfSpaces() {
        return further.values().stream()
                .flatMap(Optional::stream)
                .map(each -> new Address(config.port().listen().host(), each.getPort()))
                .toList();
    }

    private Optional<Server> listen(Served space, int port) {
        try {
            return Optional.of(server(space, port).start());
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn(
                    "space {} cannot have port {}, and is reached by its header only: {}",
                    space.name,
                    port,
                    e.getMessage());
            return Optional.empty();
        }
    }

    private Server server(Served space, int port) {
        List<ServerServiceDefinition> services = new ArrayList<>(common);
        // Clients switch to the advertised member addresses, and must stay in their space there.
        services.add(new ClusterService(
                        new Identity(cluster, first.store),
                        port - config.port().listen().port(),
                        peerTls)
                .definition(first.interceptor));
        first.services.forEach(service -> services.add(router.routed(service, space.name)));
        RequestObserver calls = tracer.<RequestObserver>map(each -> new TracedCalls(
                        each,
                        headers -> router.store(headers, space.name)
                                .orElse(first.store)
                                .load()
                                .log(),
                        observer))
                .orElse(observer);
        JsonGateway gateway = new JsonGateway(
                new JsonRoutes(services),
                new HealthCheck(space.store),
                calls,
                audit,
                unfinished,
                large,
                config.http(),
                messageBytesMax(),
                api,
                first.interceptor);
        return builder(new SharedPort(sockets, tls, requiresLogin, gateway, config.limits()), port)
                .addStreamTracerFactory(CallTracer.factory(calls))
                .addServices(services)
                .addService(space.health.getHealthService())
                .build();
    }

    private int messageBytesMax() {
        return config.limits().requestBytes() + MESSAGE_OVERHEAD_BYTES;
    }

    private NettyServerBuilder builder(SharedPort port, int number) {
        Address listen = config.port().listen();
        return NettyServerBuilder.forAddress(
                        new InetSocketAddress(listen.host(), number), InternalNettyServerCredentials.create(port))
                .bossEventLoopGroup(sockets.loops().group())
                .workerEventLoopGroup(sockets.loops().group())
                .channelType(sockets.loops().serverChannel())
                .directExecutor()
                .addTransportFilter(new Peer())
                .intercept(new RequestIntake(unfinished, large))
                .flowControlWindow(FLOW_CONTROL_WINDOW)
                .maxInboundMessageSize(messageBytesMax())
                .maxConcurrentCallsPerConnection(config.limits().callsPerConnection())
                // The port enforces the handshake timeout: an HTTP/1.1 connection never completes gRPC's handshake.
                .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS)
                .permitKeepAliveTime(config.times().pingIntervalMin().toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveWithoutCalls(true);
    }

    /**
     * Serves when it returns. Throws {@link UncheckedIOException} if the address is in use.
     *
     * @param cluster the cluster's name, from which the cluster ID is derived
     */
    public static EtcdServer start(EtcdConfig config, String cluster, Store store, Coordination coordination) {
        return start(Sockets.alone(), config, cluster, store, coordination, RequestObserver.NONE, AuditTrail.NONE);
    }

    /**
     * Starts a server that reports every call to the observer and the audit trail.
     *
     * @param sockets are closed with the server
     */
    public static EtcdServer start(
            Sockets sockets,
            EtcdConfig config,
            String cluster,
            Store store,
            Coordination coordination,
            RequestObserver observer,
            AuditTrail audit) {
        return new EtcdServer(sockets, config, cluster, store, coordination, observer, audit, Optional.empty())
                .listen();
    }

    /** Opens the port. */
    EtcdServer listen() {
        try {
            server.start();
            return this;
        } catch (IOException e) {
            close();
            throw new UncheckedIOException(
                    "cannot listen on " + config.port().listen() + " for clients: choose another client.listen, or stop"
                            + " what listens there",
                    e);
        }
    }

    /** Returns the port that clients connect to. */
    public int port() {
        return server.getPort();
    }

    /** Returns all served methods, so that a test can check its coverage. */
    List<String> methods() {
        return server.getServices().stream()
                .flatMap(service -> service.getMethods().stream())
                .map(method -> method.getMethodDescriptor().getFullMethodName())
                .toList();
    }

    @Override
    public void close() {
        first.health.enterTerminalState();
        List<Server> ports = Stream.concat(
                        Stream.of(server), further.values().stream().flatMap(Optional::stream))
                .toList();
        ports.forEach(Server::shutdown);
        first.end();
        further.keySet().forEach(Served::end);
        try {
            long timeout = config.times().closeTimeout().toNanos();
            for (Server port : ports) {
                if (!port.awaitTermination(timeout, TimeUnit.NANOSECONDS)) {
                    port.shutdownNow().awaitTermination(timeout, TimeUnit.NANOSECONDS);
                }
            }
        } catch (InterruptedException e) {
            ports.forEach(Server::shutdownNow);
            Thread.currentThread().interrupt();
        } finally {
            blocking.close();
            sockets.close();
            tls.ifPresent(ReloadedFiles::close);
        }
    }
}
