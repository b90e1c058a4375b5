package meridian.edge;

import static meridian.server.Refusal.Code.NOT_FOUND;
import static meridian.server.Refusal.Code.REFUSED;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.api.Endpoints;
import meridian.api.ResourceKind;
import meridian.base.Address;
import meridian.base.Formats;
import meridian.cluster.ResourceId;
import meridian.command.CommandEntry;
import meridian.command.HelpTopic;
import meridian.component.AccessControl;
import meridian.component.AdminAuth;
import meridian.component.Chart;
import meridian.component.Component;
import meridian.component.ComponentStatus;
import meridian.component.ConsolePage;
import meridian.component.GatewayLoad;
import meridian.component.Meters;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.component.Production;
import meridian.component.RunningComponent;
import meridian.component.ServiceDirectory;
import meridian.component.ServiceRoutes;
import meridian.component.SingleSignOn;
import meridian.edge.cache.HttpCache;
import meridian.edge.command.EdgeCommands;
import meridian.edge.guard.ClusterUsers;
import meridian.edge.service.Discovery;
import meridian.edge.service.EndpointResolver;
import meridian.server.AdminHandler;
import meridian.server.AdminResponse;
import meridian.server.Refusal;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import meridian.server.trace.Tracer;

/** An optional HTTP gateway embedded in the node. */
public final class GatewayComponent implements Component<GatewayComponent.Config> {
    /**
     * The source of the gateway's configuration.
     *
     * @param file a file
     * @param key a key of the store
     */
    public record Config(Optional<Path> file, Optional<String> key, ApplicationHosts hosts, StoredLimits limits) {
        public Config {
            if (file.isPresent() && key.isPresent()) {
                throw new IllegalArgumentException("edge.config and edge.key are both set: keep one of them");
            }
        }
    }

    @Override
    public String name() {
        return "edge";
    }

    @Override
    public String meaning() {
        return "An HTTP gateway embedded in the node.";
    }

    @Override
    public Config configure(Fields section) {
        Optional<Path> file = section.value(
                "config",
                Kinds.FILE.orNothing(),
                "",
                "The configuration file of this node's gateway; changes take effect immediately. `./meridian edge schema` prints its schema. Empty: no gateway, unless `edge.key` is set or an application has routes.");
        return new Config(
                file.map(section.folder()::resolve),
                section.value(
                        "key",
                        Kinds.TEXT.orNothing(),
                        "",
                        "A store key that holds the configuration instead, so that the gateways of all nodes share it. Excludes `edge.config`."),
                ApplicationHosts.read(section),
                StoredLimits.read(section));
    }

    @Override
    public void configureProduction(ObjectNode section, Production production) {
        section.put("default-listener", "0.0.0.0:80").putObject("https");
        production.domain().ifPresent(domain -> section.put("domain", domain));
    }

    @Override
    public RunningComponent start(Config config, NodeContext node) {
        AccessControl access = node.access();
        // Also without a gateway, since any node takes purges and is asked to confirm them.
        GatewayNode host = new GatewayNode(node);
        node.services().offer(GatewayLoad.class, host.scaled());
        CacheOperations cache = CacheOperations.of(host);
        Endpoints api = node.api().forRoot();
        api.audited(CacheOperations.PURGE, (_, selection) -> cache.purge(selection));
        api.local(CacheOperations.CACHED, (_, query) -> cache.describe(query.url()));
        Map<Discovery.By, EndpointResolver> resolvers = new EnumMap<>(Discovery.By.class);
        resolvers.put(Discovery.By.STORE, new StoreDirectory(node.store()));
        node.services()
                .find(ServiceDirectory.class)
                .ifPresent(directory -> resolvers.put(Discovery.By.REGISTRY, new RegistryResolver(directory)));
        GatewayContext context = new GatewayContext(
                node.environment(),
                resolvers,
                node.metrics(),
                Optional.of(node.loops()),
                node.services().find(Tracer.class),
                Optional.of(new NodeUsers(
                        access, node.services().find(SingleSignOn.class).map(SingleSignOn::gateway))),
                Optional.of(host));
        ApplicationRoutes routes = new ApplicationRoutes(node, config.limits, config.hosts);
        try {
            if (config.file.isPresent()) {
                routes.register(() -> {
                    throw new Refusal(
                            REFUSED, "a gateway with edge.config takes no routes from applications: use edge.key");
                });
                GatewayFile followed = GatewayFile.follow(config.file.get(), context);
                return new Running(host, () -> describe(followed.gateway()), pages(node, host, cache), followed::close);
            }
            StoredGateway stored = new StoredGateway(node, config.key, routes, context);
            routes.register(stored::base);
            node.services().offer(ServiceRoutes.class, new RoutesOfServices(routes, stored, host));
            return new Running(host, stored::status, pages(node, host, cache), stored::close);
        } catch (IllegalArgumentException | UncheckedIOException e) {
            throw new Refusal(REFUSED, "edge.config: " + e.getMessage(), e);
        }
    }

    @Override
    public List<ResourceKind<?, ?>> resources() {
        return List.of(RoutesKind.KIND);
    }

    @Override
    public List<CommandEntry> commands() {
        return EdgeCommands.all();
    }

    @Override
    public HelpTopic helpTopic() {
        return HelpTopic.TRAFFIC;
    }

    @Override
    public Optional<ConsolePage> page() {
        return Optional.of(new ConsolePage(
                "edge",
                "Edge",
                List.of("edge"),
                Details.class,
                all -> new ConsolePage.Headline(
                        Formats.count(ConsolePage.max(all, Details::services), "service"),
                        Formats.count(ConsolePage.sum(all, Details::requests), "request") + " in flight")));
    }

    @Override
    public List<Chart> charts() {
        Meters requests = Meters.of("meridian.edge.requests");
        return List.of(
                Chart.rate("gatewayRequests", "Gateway requests", requests),
                Chart.share(
                        "gatewayCacheHits",
                        "Gateway cache hit rate",
                        Meters.of(
                                "meridian.edge.cache.requests",
                                "result",
                                List.of("hit", "stale", "revalidated", "collapsed")),
                        Meters.of(
                                "meridian.edge.cache.requests",
                                "result",
                                List.of("hit", "stale", "revalidated", "collapsed", "miss"))),
                Chart.share(
                        "gatewayErrors",
                        "Gateway errors",
                        Meters.of("meridian.edge.requests", "answer", List.of("5xx", "none")),
                        requests));
    }

    private record Details(int services, long requests) {}

    static ComponentStatus describe(Gateway gateway) {
        Optional<HttpCache> cache = gateway.cdn().cache();
        boolean isBypassed = cache.filter(it -> !it.progress().isCurrent()).isPresent();
        ComponentStatus status = new ComponentStatus(
                        isBypassed ? ComponentStatus.State.SYNCING : ComponentStatus.State.READY,
                        gateway.services().size() + " services, " + gateway.underWay() + " requests in flight"
                                + (isBypassed ? ", bypasses its cache until it has caught up with the purges" : "")
                                + (gateway.isDraining() ? ", accepts no new connections" : ""))
                .withDetails(new Details(gateway.services().size(), gateway.underWay()));
        Optional<String> diskError = cache.flatMap(it -> it.usage().diskError());
        if (diskError.isPresent()) {
            status = status.with(Problem.warning("The gateway cannot write to its disk cache", diskError.get()));
        }
        for (Problem problem : gateway.certificateProblems()) {
            status = status.with(problem);
        }
        return status;
    }

    /** The pages of the gateway's admin listener, for authorized users. */
    private static Map<String, AdminHandler> pages(NodeContext node, GatewayNode host, CacheOperations cache) {
        AdminAuth guard = new AdminAuth(node);
        Supplier<GatewayControl> control = () -> host.gateway()
                .map(Gateway::control)
                .orElseThrow(() -> new Refusal(NOT_FOUND, "No gateway runs here yet."));
        Map<String, AdminHandler> pages = new HashMap<>(Map.of(
                "GET /status",
                guard.forUsers(
                        _ -> AdminResponse.json(AdminResponse.OK, control.get().status())),
                "POST /services/*",
                guard.forRoot(question ->
                        control.get().change(question.path().substring("/api/edge".length()), question.query()))));
        pages.putAll(cache.pages(guard::forRoot));
        return pages;
    }

    private record Running(
            GatewayNode host, Supplier<ComponentStatus> current, Map<String, AdminHandler> pages, Runnable stop)
            implements RunningComponent {
        @Override
        public Collection<ResourceId> storedResources() {
            return host.unerased();
        }

        @Override
        public List<Address> furtherClientAddresses() {
            return host.gateway().map(Gateway::addresses).orElse(List.of());
        }

        @Override
        public Optional<ComponentStatus> status() {
            return Optional.of(current.get());
        }

        @Override
        public void close() {
            stop.run();
        }
    }

    private record NodeUsers(AccessControl access, Optional<SingleSignOn.Gateway> sessions) implements ClusterUsers {
        @Override
        public Optional<ClusterUsers.User> of(String token) {
            return access.userOf(token).map(user -> new ClusterUsers.User(user.name(), user.roles()));
        }
    }
}
