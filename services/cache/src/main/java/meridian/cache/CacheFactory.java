package meridian.cache;

import io.netty.channel.EventLoop;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.access.AuditEntry;
import meridian.api.DataFlow;
import meridian.base.Bytes;
import meridian.cache.cluster.CacheCluster;
import meridian.cache.cluster.CacheMemory;
import meridian.cache.cluster.CacheScope;
import meridian.cache.cluster.CacheThreads;
import meridian.cache.cluster.Session;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Persistence;
import meridian.cache.engine.Settings;
import meridian.cache.engine.Slot;
import meridian.cache.persistence.PersistentCache;
import meridian.cache.region.Regions;
import meridian.cluster.Residency;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceType;
import meridian.component.NodeContext;

/** Creates the parts of the shared cache and of the applications' caches. */
record CacheFactory(CacheConfig config, NodeContext node, CacheMemory memory) {
    CacheAccess access(EventLoop loop) {
        CacheAccess rules = new CacheAccess(node.access(), this::audit, loop);
        rules.catchUp();
        return rules;
    }

    private void audit(AuditEntry entry) {
        node.audit()
                .record(new AuditEntry(
                        entry.user(),
                        entry.from(),
                        entry.action(),
                        node.residencies().loggable(ResourceType.CACHE_KEY.id(entry.target()), entry.target()),
                        entry.outcome(),
                        entry.reason()));
    }

    /** @param isListening without its port a primary would have clients redirected to another process */
    ApplicationCaches.Instance shared(
            CacheThreads threads, CacheCluster.Around around, List<Cache> caches, BooleanSupplier isListening) {

        return create(
                threads,
                around,
                caches,
                config.layout(node.locality()),
                new CacheScope("", () -> Residency.ANYWHERE, memory),
                isListening);
    }

    /** Creates a cache with one shard, which runs on the thread of the shared cache's first shard and so can use its commands. */
    ApplicationCaches.Instance ofApplication(
            CacheThreads threads, CacheCluster.Around shared, String application, Supplier<Residency> residency) {
        CacheScope scope = new CacheScope(ApplicationCaches.suffix(application), residency, memory);
        CacheAccess access = access(threads.control());
        access.limitGuestsTo(Bytes.utf8(ApplicationCaches.prefix(application)));
        access.refuseKeys(key -> hasDurableTag(key)
                ? Optional.of("ERR a key in the cache of an application cannot be durable: see cache.persistence")
                : Optional.empty());
        Cache cache = new Cache(
                shared.commands(),
                new Settings(config.memory(), config.eviction()),
                access,
                node.environment().clock(),
                node.environment().randomness());
        CacheCluster.Layout layout = new CacheCluster.Layout(
                config.layout(node.locality()).address(),
                node.locality().region(),
                CacheCluster.Mode.PLAIN,
                config.replicas(),
                Regions.GLOBAL,
                List.of(),
                config.warmStart());
        return create(
                threads,
                new CacheCluster.Around(shared.commands(), access, shared.requestMax(), shared.clientMemory()),
                List.of(cache),
                layout,
                scope,
                () -> true);
    }

    private boolean hasDurableTag(byte[] key) {
        return config.durable().stream()
                .map(Bytes::utf8)
                .anyMatch(durable -> Bytes.wrap(key).startsWith(durable)
                        || Bytes.wrap(Arrays.copyOfRange(key, Slot.tag(key), key.length))
                                .startsWith(durable));
    }

    /** Durable keys are in the default space, so their prefixes must not overlap with that of a restricted application. */
    Stream<DataFlow> flows(ResidencyTable table) {
        return table.restricted(ResourceType.APPLICATION).stream()
                .map(ApplicationCaches::prefix)
                .filter(config::mayHaveDurableKeys)
                .map(prefix -> new DataFlow(
                        ResourceType.NONE.id("The setting cache.durable"),
                        ResourceType.CACHE_KEY.id(prefix),
                        ResidencyTable.WHOLE_CLUSTER));
    }

    private ApplicationCaches.Instance create(
            CacheThreads threads,
            CacheCluster.Around around,
            List<Cache> caches,
            CacheCluster.Layout layout,
            CacheScope scope,
            BooleanSupplier isListening) {
        Path folder = node.folder().resolve("cache" + scope.suffix());
        Optional<PersistentCache> files = Optional.of(config.persistence())
                .filter(mode -> mode != Persistence.Mode.NONE)
                .map(mode -> new PersistentCache(
                        node, scope.suffix(), folder, threads::of, caches, mode, config.rewriteMin()));
        CacheCluster cluster = CacheCluster.over(
                around,
                caches,
                layout,
                new CacheCluster.Surroundings(
                        node, folder, threads, () -> around.rules().isReady() && isListening.getAsBoolean(), scope),
                files);
        node.access().onChange(cluster::pollSoon);
        return new ApplicationCaches.Instance(
                cluster,
                (CacheAccess) around.rules(),
                new LocalClient(cluster, threads.of(0), Session.NODE_REQUEST_BYTES_MAX),
                files);
    }
}
