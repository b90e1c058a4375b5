package meridian.cache;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.access.Permission.Action;
import meridian.api.ResourceGrant;
import meridian.api.ResourceKind;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.cache.cli.CacheCommands;
import meridian.cache.cluster.CacheMemory;
import meridian.cache.command.RequiredPermission;
import meridian.cache.persistence.CacheVerifier;
import meridian.cache.persistence.PersistentCache;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.command.CommandEntry;
import meridian.component.AdminAuth;
import meridian.component.BackupSource;
import meridian.component.CacheClient;
import meridian.component.Chart;
import meridian.component.ClientProtocol;
import meridian.component.Component;
import meridian.component.ComponentStatus;
import meridian.component.ConsolePage;
import meridian.component.Meters;
import meridian.component.NodeContext;
import meridian.component.PortSpec;
import meridian.component.ResourceImpact;
import meridian.component.RunningComponent;
import meridian.component.Startup;
import meridian.server.AdminHandler;
import meridian.server.PortConfig;
import meridian.server.Refusal;
import meridian.server.config.Fields;

/** Redis-compatible cache. */
public final class CacheComponent implements Component<CacheConfig> {
    private static final ResourceType CHANNEL = new ResourceType("channel");
    private static final double HEAP_SHARE_MAX = 0.8;

    @Override
    public String name() {
        return "cache";
    }

    @Override
    public String meaning() {
        return "A Redis-compatible cache.";
    }

    @Override
    public CacheConfig configure(Fields section) {
        return CacheConfig.read(section);
    }

    @Override
    public List<CommandEntry> commands() {
        return CacheCommands.all();
    }

    @Override
    public List<ResourceGrant> applicationGrants(String application) {
        return List.of(
                new ResourceGrant(Action.READ_WRITE, ResourceType.CACHE_KEY.prefix(application + ":")),
                new ResourceGrant(Action.READ_WRITE, CHANNEL.prefix(application + ":")));
    }

    @Override
    public List<ResourceKind<?, ?>> resources() {
        return List.of(PrivateCacheKind.KIND);
    }

    @Override
    public List<String> resourceKinds() {
        return RequiredPermission.KINDS;
    }

    @Override
    public Optional<PortConfig> port(CacheConfig config) {
        return Optional.of(config.port());
    }

    @Override
    public Optional<ClientProtocol> protocol() {
        return Optional.of(new RedisProtocol());
    }

    @Override
    public List<PortSpec> ports() {
        return List.of(CacheConfig.PORT);
    }

    @Override
    public Optional<ConsolePage> page() {
        return Optional.of(
                new ConsolePage("cache", "Cache", RequiredPermission.KINDS, CacheStatus.class, CacheStatus::headline));
    }

    @Override
    public List<Chart> charts() {
        Meters hits = Meters.of("meridian.cache.hits");
        return List.of(
                Chart.rate("cacheCommands", "Cache commands", Meters.of("meridian.cache.commands")),
                Chart.share("cacheHits", "Cache hit rate", hits, hits.and("meridian.cache.misses")));
    }

    /** The cache of each application has a folder too. */
    @Override
    public boolean alsoOwns(String entry) {
        return entry.startsWith(name() + ApplicationCaches.suffix(""));
    }

    @Override
    public RunningComponent start(CacheConfig config, NodeContext node) {
        if (config.startup() == Startup.NEVER) {
            return RunningComponent.disabled("");
        }
        long heap = Runtime.getRuntime().maxMemory();
        if (config.memory() > heap * HEAP_SHARE_MAX) {
            throw new Refusal(
                    REFUSED,
                    "cache.memory is " + (config.memory() >> 20) + " MiB, more than 80% of the node's heap of "
                            + (heap >> 20) + " MiB: lower it, or give the node a larger heap.");
        }
        Path folder = node.folder().resolve(name());
        PersistentCache.requireMatchingFiles(node.environment().disk(), folder, config.persistence(), config.shards());
        CacheFactory factory = new CacheFactory(config, node, new CacheMemory(config.memory()));
        CompletableFuture<ApplicationCaches> applications = new CompletableFuture<>();
        ReplicatedLibraries libraries = new ReplicatedLibraries(node.state());
        CacheServer server = new CacheServer(
                config,
                libraries,
                node.environment(),
                sockets -> node.listeners().bind(sockets, config.port(), CacheServer.CONNECTIONS_MAX, Optional.empty()),
                factory::access,
                (threads, listener, around, caches) -> {
                    ApplicationCaches.Instance shared = factory.shared(
                            threads, around, caches, () -> listener.bindError().isEmpty());
                    applications.complete(new ApplicationCaches(
                            node,
                            config,
                            factory.memory(),
                            shared,
                            (name, residency) -> factory.ofApplication(threads, around, name, residency)));
                    return shared.cluster();
                });
        node.api().addFlows(factory::flows);
        if (config.startup() == Startup.ALWAYS) {
            server.cluster().use();
        }
        ApplicationCaches caches = applications.join();
        node.services().offer(CacheClient.class, new ComponentClient(caches));
        node.services().offer(ApplicationCaches.class, caches);
        node.services().offer(CacheServer.class, server);
        node.api().serve(new PrivateCacheResource(node, config, caches));

        server.threads().loops().forEach(loop -> node.watchdog().watch(name(), "commands", loop));
        CacheMetrics.register(node.metrics(), server);
        return new Running(
                server,
                caches,
                node.services().find(CacheVerifier.class),
                libraries,
                config.memory(),
                Map.of("GET /keys", new AdminAuth(node).forUsers(new CacheKeysPage(caches))));
    }

    record Running(
            CacheServer server,
            ApplicationCaches applications,
            Optional<CacheVerifier> verifier,
            ReplicatedLibraries libraries,
            long memory,
            Map<String, AdminHandler> pages)
            implements RunningComponent {
        @Override
        public Optional<ComponentStatus> status() {
            ComponentStatus status = applications.describe(CacheStatus.of(server, memory));
            return Optional.of(verifier.map(each -> each.describe(status)).orElse(status));
        }

        @Override
        public Optional<BackupSource> backupSource() {
            return server.cluster().backupSource().map(shared -> new CacheBackups(shared, applications));
        }

        @Override
        public Collection<ResourceId> storedResources() {
            return applications.stored();
        }

        @Override
        public List<ResourceImpact> regionImpact() {
            List<ResourceImpact> all = new ArrayList<>(server.cluster().regionImpact());
            applications
                    .clusters()
                    .forEach((name, cache) -> cache.regionImpact()
                            .forEach(each -> all.add(new ResourceImpact(
                                    "cache of " + name,
                                    ResourceImpact.readersOf("cache", ApplicationCaches.prefix(name)),
                                    each.impact()))));
            return all;
        }

        @Override
        public List<String> pendingHandover(NodeId member) {
            long shards = server.cluster().movableShards(member)
                    + applications.clusters().values().stream()
                            .mapToLong(each -> each.movableShards(member))
                            .sum();
            return shards == 0 ? List.of() : List.of(Formats.count(shards, "shard") + " left on " + member);
        }

        @Override
        public void close() {
            server.close();
            applications.close();
            libraries.close();
        }
    }
}
