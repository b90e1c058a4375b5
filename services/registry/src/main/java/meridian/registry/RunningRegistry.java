package meridian.registry;

import static meridian.server.Refusal.Code.UNAVAILABLE;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.cluster.Rpc;
import meridian.component.AdminAuth;
import meridian.component.ComponentStatus;
import meridian.component.ComponentStatus.State;
import meridian.component.Impact;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.component.ResourceImpact;
import meridian.component.RunningComponent;
import meridian.component.ServiceDirectory;
import meridian.component.Startup;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.Health;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.Permissions;
import meridian.registry.catalog.ServiceEntry;
import meridian.registry.catalog.Snapshot;
import meridian.registry.check.NodeChecks;
import meridian.registry.dns.ClientLocator;
import meridian.registry.dns.DnsResponder;
import meridian.registry.dns.DnsServer;
import meridian.registry.http.ConsulApi;
import meridian.registry.lookup.Lookups;
import meridian.registry.lookup.Registry;
import meridian.registry.lookup.Topology;
import meridian.registry.replica.Reconciler;
import meridian.registry.replica.Replica;
import meridian.registry.replica.Timers;
import meridian.registry.replica.Writer;
import meridian.server.AdminHandler;
import meridian.server.HttpServer;
import meridian.server.MetricSource;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** The registry on one node. Until a client of any node uses it, it only listens, and writes nothing. */
final class RunningRegistry implements RunningComponent {
    private static final Rpc.Spec<Boolean, Boolean> REGISTER_SELF =
            Rpc.Spec.of("registry-start", Boolean.class, Boolean.class);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(3);
    private static final double NEARLY_FULL = 0.9;

    private final RegistryConfig config;
    private final NodeContext node;
    private final Replica replica;
    private final Topology topology;
    private final Reconciler reconciler;
    private final NodeChecks checks;
    private final SelfRegistration self;
    private final Rpc<Boolean, Boolean> registerSelf;
    private final ConsulApi api;
    private final Optional<HttpServer> http;
    private final Optional<DnsServer> dns;
    private volatile @Nullable CompletableFuture<?> ready;
    private boolean started;

    record Details(
            @Nullable String listen,
            @JsonProperty("dns-listen") @Nullable String dnsListen,
            int instances,
            int criticalChecks) {}

    RunningRegistry(RegistryConfig config, NodeContext node) {
        this.config = config;
        this.node = node;
        ClientLocator locator =
                new ClientLocator(config.dns().geo(), node.environment().disk());
        Timers timers = new Timers(node.environment().ticker());
        this.replica = new Replica(node.state(), node.jobs());
        this.topology =
                new Topology(node.cluster(), node.store(), node.environment().ticker());
        Writer writer = new Writer(node, replica, config.memory(), timers::renewIfSession);
        this.reconciler = new Reconciler(node.cluster(), replica, writer, timers);
        this.checks = new NodeChecks(config.checks(), node, replica, writer);
        this.self = new SelfRegistration(node, replica, writer, config.ownEndpoints());
        this.registerSelf = node.cluster()
                .rpc(REGISTER_SELF, _ -> self.run().thenApply(_ -> true).join());
        Registry registry = new Registry(
                node,
                replica,
                writer,
                topology,
                new Lookups(replica, topology, node.environment().randomness(), node.jobs()),
                this::ready);
        node.services().offer(Registry.class, registry);
        node.services().offer(ServiceDirectory.class, new LocalDirectory(registry));
        this.api = new ConsulApi(
                registry, config.port(), config.http(), config.checks(), checks.runner(), requests("http"));
        DnsResponder responder = new DnsResponder(registry, config.dns(), locator, requests("dns"));
        Optional<Startup> listening = Optional.of(config.startup()).filter(startup -> startup != Startup.NEVER);
        this.http = listening.map(_ -> new HttpServer(
                node.listeners().bind(config.port(), config.http().connectionsMax()),
                ConsulApi.BODY_BYTES_MAX,
                config.http().bufferBytes() / 2,
                api));
        this.dns = listening.map(_ -> new DnsServer(node, config.dnsListen(), responder));
        bindMetrics();
        replica.onChange(_ -> startIfInUse());
        startIfInUse();
    }

    private Counter requests(String protocol) {
        return Counter.builder("meridian.registry.requests")
                .description("HTTP requests and DNS queries to the registry")
                .tag("protocol", protocol)
                .register(node.metrics().registry());
    }

    private void bindMetrics() {
        MetricSource<Catalog> source = node.metrics()
                .observe(replica::catalog)
                .gauge(
                        "meridian.registry.instances",
                        "Service instances of all regions",
                        catalog -> catalog.count(Keyspace.INSTANCE.key()))
                .gauge(
                        "meridian.registry.memory.used.ratio",
                        "The share of registry.memory that the catalog takes",
                        this::memoryShare)
                .gauge(
                        "meridian.registry.blocking.queries",
                        "Blocking queries that wait at this node",
                        _ -> api.blockingQueries())
                .gauge(
                        "meridian.registry.staleness.seconds",
                        "How long this node has served lookups without a leader",
                        _ -> replica.isInUse() ? topology.staleness().toSeconds() : 0);
        for (Health status : Health.values()) {
            source.gauge(
                    "meridian.registry.checks",
                    "Health checks of all regions",
                    catalog -> catalog.count(Keyspace.BY_STATUS.key(status.label())),
                    "status",
                    status.label());
        }
    }

    private double memoryShare(Catalog catalog) {
        return catalog.weight() / (double) config.memory();
    }

    private synchronized void startIfInUse() {
        if (!started && (replica.isInUse() || config.startup() == Startup.ALWAYS)) {
            started = true;
            topology.refresh();
            checks.start();
            api.watchThreads();
            dns.ifPresent(server -> server.watchThread(node.watchdog()));
            node.jobs().every("refresh", Topology.INTERVAL, () -> {
                topology.refresh();
                api.endRevokedQueries();
            });
            node.jobs().every("register-self", SelfRegistration.INTERVAL, () -> {
                ready().get();
                self.run().get();
            });
            node.jobs().onLeader("reconcile", Reconciler.INTERVAL, reconciler::run);
        }
    }

    /** The first request waits until the members are in the catalog. After a failure the next request tries again. */
    private CompletableFuture<?> ready() {
        CompletableFuture<?> known = ready;
        if (known == null || known.isCompletedExceptionally()) {
            known = replica.at(0)
                    .thenComposeAsync(
                            _ -> isRegistered()
                                    ? catchUpIfPossible()
                                    : self.run()
                                            .thenCompose(_ -> registerSelf.callAll(true, START_TIMEOUT))
                                            .thenCompose(_ -> replica.catchUp()),
                            Tasks.VIRTUAL)
                    .thenRun(topology::refresh);
            ready = known;
        }
        return known;
    }

    /** After a restart the replica is behind. Without a leader it is served as it is, and marked as stale. */
    private CompletableFuture<Snapshot> catchUpIfPossible() {
        return replica.catchUp()
                .orTimeout(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .exceptionally(_ -> replica.snapshot());
    }

    private boolean isRegistered() {
        return replica.catalog().node(topology.self()).isPresent();
    }

    @Override
    public Optional<ComponentStatus> status() {
        Catalog catalog = replica.catalog();
        Details details = new Details(
                http.map(each -> each.address().toString()).orElse(null),
                dns.map(each -> each.address().toString()).orElse(null),
                catalog.count(Keyspace.INSTANCE.key()),
                catalog.count(Keyspace.BY_STATUS.key(Health.CRITICAL.label())));
        ComponentStatus status = state(details).withDetails(details);
        if (memoryShare(catalog) > NEARLY_FULL) {
            status = status.with(Problem.warning(
                    "The registry is nearly full",
                    "At the limit it refuses new instances and keys. Delete some, or raise registry.memory."));
        }
        Set<String> regions = node.cluster().members().stream()
                .map(member -> member.site().region())
                .collect(Collectors.toSet());
        for (String region : catalog.datacenters()) {
            if (!regions.contains(region) && !regions.contains("")) {
                status = status.with(Problem.warning(
                        "The registry has data of region " + region + ", which has no member",
                        "Clients see it only with ?dc=" + region
                                + ". Give a node this region, or move or delete its keys and instances."));
            }
        }
        if (checks.isOverloaded()) {
            status = status.with(Problem.warning(
                    "Health checks are being skipped on " + topology.self().name(),
                    "They keep their last status. Shorten their timeouts, or raise registry.checks.concurrent-max."));
        }
        return Optional.of(status);
    }

    private ComponentStatus state(Details details) {
        String ports = http.isEmpty() ? "no listeners: " : details.listen + ", DNS " + details.dnsListen + ": ";
        if (replica.isLoaded() && !replica.isInUse() && config.startup() != Startup.ALWAYS) {
            return http.isEmpty()
                    ? new ComponentStatus(State.DISABLED, "")
                    : new ComponentStatus(State.IDLE, ports + "starts with its first client");
        }
        if (!isRegistered()) {
            return new ComponentStatus(State.STARTING, ports + "loading the catalog");
        }
        if (topology.isStale()) {
            return new ComponentStatus(State.DEGRADED, ports + "serves stale lookups without a leader");
        }
        List<String> down = node.cluster().nodes(member -> !member.isAlive()).stream()
                .map(NodeId::name)
                .toList();
        return down.isEmpty()
                ? new ComponentStatus(
                        State.READY,
                        ports + Formats.count(details.instances, "instance") + ", "
                                + Formats.count(details.criticalChecks, "critical check"))
                : new ComponentStatus(State.DEGRADED, ports + "no replica on " + Formats.list(down));
    }

    @Override
    public List<ResourceImpact> regionImpact() {
        Refusal.unless(replica.isLoaded(), UNAVAILABLE, "The catalog is not loaded yet.");
        if (!replica.isInUse()) {
            return List.of();
        }
        List<ResourceImpact> all = new ArrayList<>();
        all.add(new ResourceImpact(
                "registry writes",
                ResourceImpact.usersOf(Permissions.SERVICE),
                failure -> failure.storedIn(ResourceImpact.DEFAULT_SPACE)));
        replica.catalog()
                .entries(Keyspace.BY_SERVICE.key())
                .collect(Collectors.groupingBy(
                        entry -> Keyspace.fold(entry.instance().row().service())))
                .forEach((service, entries) -> all.add(impactOn(service, entries)));
        return List.copyOf(all);
    }

    private static ResourceImpact impactOn(String service, List<ServiceEntry> entries) {
        Set<String> regions = entries.stream()
                .filter(ServiceEntry::isHealthy)
                .map(entry -> entry.instance().row().ref().node().datacenter())
                .collect(Collectors.toSet());
        return new ResourceImpact(
                "service " + service,
                ResourceImpact.readersOf(Permissions.SERVICE, service),
                failure -> Impact.stops("no healthy instance is left")
                        .when(regions.stream().allMatch(failure.region()::equalsIgnoreCase)));
    }

    @Override
    public Map<String, AdminHandler> pages() {
        return Map.of("GET /services", new AdminAuth(node).forUsers(new ServicesPage(replica, node.access())));
    }

    @Override
    public void close() {
        http.ifPresent(HttpServer::close);
        dns.ifPresent(DnsServer::close);
        api.close();
        checks.close();
        replica.close();
    }
}
