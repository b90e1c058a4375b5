package meridian.edge;

import io.netty.handler.ssl.ApplicationProtocolNames;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import meridian.base.Environment;
import meridian.component.Subjects;
import meridian.component.Telemetry;
import meridian.edge.guard.Guard;
import meridian.edge.guard.GuardConfig;
import meridian.edge.proxy.ConfigSnapshot;
import meridian.edge.proxy.ForwardedHeaders;
import meridian.edge.proxy.RouteResidency;
import meridian.edge.proxy.Tiers;
import meridian.edge.route.Route;
import meridian.edge.route.RouteConfig;
import meridian.edge.route.Router;
import meridian.edge.service.Discovery;
import meridian.edge.service.DnsResolver;
import meridian.edge.service.EndpointResolver;
import meridian.edge.service.KubernetesResolver;
import meridian.edge.service.Service;
import meridian.edge.service.ServiceConfig;
import meridian.edge.service.TlsConfig;
import meridian.edge.socket.KeyFiles;
import meridian.edge.socket.Loops;
import meridian.edge.socket.OriginTls;
import meridian.edge.socket.OriginTlsConfig;
import meridian.edge.telemetry.AccessLog;
import meridian.edge.telemetry.AccessLogConfig;
import meridian.edge.telemetry.GatewayMetrics;
import meridian.edge.telemetry.RequestObserver;
import meridian.server.PrivateNetwork;
import meridian.server.config.ConfigFile;
import meridian.server.trace.Tracer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds snapshots from configurations, and keeps the state that outlives a snapshot: services with their endpoint
 * statistics, and guards with their client state.
 */
final class Planner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Planner.class);

    private static final Duration LOCATING_MAX = Duration.ofSeconds(1);

    /** Allows all requests. */
    private static final GuardConfig OPEN = ConfigFile.read("", Path.of(""), GuardConfig::read);

    private final Environment ports;
    private final Optional<Tracer> tracer;
    private final Optional<Telemetry> telemetry;
    private final Optional<RouteResidency> residency;
    private final meridian.edge.guard.Ports guardPorts;
    private final Map<Discovery.By, EndpointResolver> directories;
    private final PrivateNetwork network;
    private final DnsResolver names;
    private final GatewayMetrics metrics;
    private final CdnPlanner cdn;
    private final Optional<Tiers> tiers;
    private final Optional<Subjects> subjects;
    private final Optional<ScaledServices> scaled;
    private final Map<String, Service> services = new HashMap<>();
    private final Map<String, Secured> security = new HashMap<>();
    private final Map<Guarded, Guard> guards = new HashMap<>();
    private GatewayConfig serving;
    private Optional<Written> log = Optional.empty();

    /** A service's upstream TLS context, and its configuration. */
    private record Secured(ServiceConfig config, OriginTls tls) {}

    /** The configuration of a guard. */
    private record Guarded(String name, GuardConfig config) {
        static Guarded all(GatewayConfig gateway) {
            return new Guarded("all", gateway.guard());
        }

        static Guarded by(RouteConfig route) {
            return new Guarded(route.name(), route.guard().orElse(OPEN));
        }
    }

    private record Written(AccessLogConfig config, AccessLog log) {}

    Planner(GatewayContext context, Loops loops, GatewayConfig first) {
        this.ports = context.environment();
        this.tracer = context.tracer();
        this.residency = context.node().map(GatewayNode::residency);
        this.telemetry =
                context.node().flatMap(node -> node.context().services().find(Telemetry.class));
        this.metrics = new GatewayMetrics(context.metrics().registry());
        this.cdn = new CdnPlanner(context);
        this.tiers = context.node().map(GatewayNode::tiers);
        this.subjects = context.node().flatMap(node -> node.context().services().find(Subjects.class));
        this.scaled = context.node().map(GatewayNode::scaled);
        this.serving = first;
        this.network = context.privateNetwork();
        this.guardPorts = new meridian.edge.guard.Ports(
                ports.clock(), ports.ticker(), ports.randomness(), ports.disk(), context.users());
        this.names = new DnsResolver(first.dns(), loops.resolver());
        this.directories = new EnumMap<>(Discovery.By.class);
        directories.putAll(context.directories());
        directories.put(Discovery.By.DNS, names);
        directories.put(Discovery.By.KUBERNETES, new KubernetesResolver(first.kubernetes(), context.environment()));
    }

    /** @throws IllegalArgumentException if a configured resource is unavailable */
    ConfigSnapshot snapshot(GatewayConfig config) {
        if (subjects.isEmpty() && config.routes().stream().anyMatch(RouteConfig::isToSubject)) {
            throw new IllegalArgumentException("a route to a subject needs a gateway in a node that has messaging");
        }
        config.services().forEach(this::serve);
        awaitEndpoints(config);
        cdn.configure(config);
        Router router = new Router(config.routes(), ports.disk(), cdn.objects(), ports.randomness());
        router.warnings().forEach(LOG::warn);
        Guard all = guard(Guarded.all(config));
        Map<Route, Guard> byRoute = new HashMap<>();
        for (Route route : router.routes()) {
            byRoute.put(route, guard(Guarded.by(route.config())));
        }
        Map<String, Service> named = new HashMap<>(services);
        named.keySet().retainAll(config.services().keySet());
        scaled.ifPresent(each -> each.serve(named));
        return new ConfigSnapshot(
                config.http(),
                new ForwardedHeaders(config.forwarded(), ports.randomness()),
                all,
                router,
                route -> Objects.requireNonNull(byRoute.get(route), "each route has a guard"),
                Map.copyOf(named),
                tls(),
                observer(config.accessLog()),
                tracer,
                telemetry,
                residency,
                cdn.builtIns(config),
                cdn.cache(),
                tiers.filter(_ -> config.tiers()),
                subjects,
                cdn.cacheName(),
                config.listeners().keySet().stream()
                        .filter(name -> Objects.requireNonNull(
                                        config.listeners().get(name))
                                .http3())
                        .collect(Collectors.toUnmodifiableSet()));
    }

    /**
     * Marks this configuration as active. Releases what neither it nor the previous one needs, whose requests may be in
     * flight.
     */
    void serves(GatewayConfig config) {
        Set<String> named = new HashSet<>();
        Set<Guarded> guarded = new HashSet<>();
        for (GatewayConfig used : List.of(serving, config)) {
            named.addAll(used.services().keySet());
            guarded.add(Guarded.all(used));
            used.routes().forEach(route -> guarded.add(Guarded.by(route)));
        }
        serving = config;
        keep(named, services, Service::close);
        keep(named, security, secured -> secured.tls().close());
        keep(guarded, guards, Guard::close);
    }

    private static <K, V> void keep(Set<K> used, Map<K, V> all, Consumer<V> close) {
        all.entrySet().removeIf(each -> {
            boolean isForgotten = !used.contains(each.getKey());
            if (isForgotten) {
                close.accept(each.getValue());
            }
            return isForgotten;
        });
    }

    private Guard guard(Guarded guarded) {
        return guards.computeIfAbsent(guarded, _ -> new Guard(guarded.config(), guardPorts));
    }

    /** Applies the current order of the cluster's regions to the services that balance by it. */
    void regionsChanged() {
        serving.services().forEach((name, configured) -> {
            if (configured.balance().needsRegions()
                    && !withRegions(name, configured).equals(service(name).config())) {
                serve(name, configured);
            }
        });
    }

    private ServiceConfig withRegions(String name, ServiceConfig config) {
        if (!config.balance().needsRegions()) {
            return config;
        }
        Tiers cluster = tiers.orElseThrow(() -> new IllegalArgumentException("services." + name
                + ": outside a node nearest requires regions: list them, beginning with the gateway's own"));
        return config.with(config.balance()
                .withRegions(cluster.regions().stream().map(Tiers.Region::name).toList()));
    }

    private void serve(String name, ServiceConfig configured) {
        ServiceConfig config = withRegions(name, configured);
        Service known = services.get(name);
        if (known != null) {
            known.update(config);
            return;
        }
        Service service = new Service(name, config, ports.ticker(), ports.randomness());
        service.start(directories, network);
        services.put(name, service);
    }

    /** Waits briefly for discovery, so that the first request to a new service finds endpoints. */
    private void awaitEndpoints(GatewayConfig config) {
        CompletableFuture<?>[] located = config.services().keySet().stream()
                .map(name -> service(name).located())
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(located)
                .completeOnTimeout(null, LOCATING_MAX.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    /** Reuses contexts whose configuration is unchanged. */
    private Map<String, OriginTls> tls() {
        Map<String, OriginTls> used = new HashMap<>();
        services.forEach((name, service) -> {
            ServiceConfig config = service.config();
            if (config.tls().isPresent()) {
                Secured known = security.get(name);
                if (known == null || !known.config().equals(config)) {
                    known = new Secured(config, openTls(config));
                    Secured before = security.put(name, known);
                    if (before != null) {
                        before.tls().close();
                    }
                }
                used.put(name, known.tls());
            }
        });
        return Map.copyOf(used);
    }

    private OriginTls openTls(ServiceConfig config) {
        String protocol = switch (config.protocol()) {
            case HTTP1 -> ApplicationProtocolNames.HTTP_1_1;
            case HTTP2 -> ApplicationProtocolNames.HTTP_2;
        };
        TlsConfig tls = config.tls().orElseThrow();
        Optional<KeyFiles> local = tls.certificate()
                .map(certificate -> new KeyFiles(certificate, tls.key().orElseThrow()));
        return OriginTls.open(
                new OriginTlsConfig(tls.trust(), config.certifiedName(), local, tls.verify()),
                List.of(protocol),
                ports.disk());
    }

    private RequestObserver observer(Optional<AccessLogConfig> wanted) {
        if (!wanted.equals(log.map(Written::config))) {
            Optional<Written> next =
                    wanted.map(config -> new Written(config, AccessLog.open(config, ports.disk(), ports.clock())));
            log.ifPresent(before -> before.log().close());
            log = next;
        }
        return log.<RequestObserver>map(written -> entry -> {
                    metrics.ended(entry);
                    written.log().ended(entry);
                })
                .orElse(metrics);
    }

    Service service(String name) {
        return Objects.requireNonNull(services.get(name), "the configuration was checked for names without a service");
    }

    @Nullable
    OriginTls tlsTo(Service service) {
        Secured secured = security.get(service.name());
        return secured == null ? null : secured.tls();
    }

    CdnPlanner cdn() {
        return cdn;
    }

    GatewayMetrics metrics() {
        return metrics;
    }

    @Override
    public void close() {
        guards.values().forEach(Guard::close);
        services.values().forEach(Service::close);
        security.values().forEach(secured -> secured.tls().close());
        log.ifPresent(written -> written.log().close());
        names.close();
        cdn.close();
    }
}
