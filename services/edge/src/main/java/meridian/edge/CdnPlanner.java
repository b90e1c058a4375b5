package meridian.edge;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.AuditTrail;
import meridian.base.Formats;
import meridian.component.ObjectSource;
import meridian.edge.acme.AcmeCertificates;
import meridian.edge.acme.AcmeConfig;
import meridian.edge.acme.AcmeStore;
import meridian.edge.cache.CacheConfig;
import meridian.edge.cache.CachePolicy;
import meridian.edge.cache.HttpCache;
import meridian.edge.cache.Purge;
import meridian.edge.guard.BrowserLogin;
import meridian.edge.guard.ClusterUsers;
import meridian.edge.proxy.BuiltInHandler;
import meridian.edge.purge.PurgeHandler;
import meridian.edge.purge.Purger;
import meridian.edge.route.BucketTree;
import meridian.edge.route.RouteConfig;

/** Keeps the cache and the ACME certificates across configurations, and replaces them when their settings change. */
final class CdnPlanner implements AutoCloseable {
    /** The share of the heap that the cache may have, in percent. */
    private static final int HEAP_PERCENT_MAX = 50;

    private final GatewayContext context;
    private final Optional<GatewayNode> node;
    private final Purger purger;
    private final AcmeCertificates acme;
    private final Map<String, Runnable> bucketWatches = new HashMap<>();
    private volatile Optional<HttpCache> cache = Optional.empty();
    private Path folder = Path.of("");

    CdnPlanner(GatewayContext context) {
        this.context = context;
        this.node = context.node();
        this.acme = new AcmeCertificates(context.environment());
        this.purger = node.<Purger>map(GatewayNode::purges).orElseGet(() -> Purger.local(this::cache));
    }

    /** @throws IllegalArgumentException if a configured resource is unavailable */
    void configure(GatewayConfig config) {
        Path wanted = config.data()
                .orElseGet(() -> node.map(it -> it.context().folder().resolve("edge"))
                        .orElse(config.folder().resolve("edge-data")));
        if (!wanted.equals(folder)) {
            close();
            folder = wanted;
        }
        List<RouteConfig> cached = config.routes().stream()
                .filter(route -> route.cache().isPresent())
                .toList();
        if (cached.isEmpty()
                || cache.filter(it -> it.config().hasLimitsOf(config.cache())).isEmpty()) {
            replaceCache(Optional.of(config.cache()).filter(_ -> !cached.isEmpty()));
        }
        cache.ifPresent(it -> it.setKeyOverrides(cached.stream()
                .flatMap(route -> route.cache().stream())
                .map(CachePolicy::key)
                .distinct()
                .toList()));
        cached.stream().flatMap(route -> route.bucket().stream()).forEach(this::watch);
        configureAcme(config.acme());
    }

    private void replaceCache(Optional<CacheConfig> wanted) {
        wanted.ifPresent(CdnPlanner::requireHeap);
        // It closes before it stops getting purges, and before the next one opens the same folder.
        cache.ifPresent(HttpCache::close);
        bucketWatches.values().forEach(Runnable::run);
        bucketWatches.clear();
        node.ifPresent(it -> it.purges().follow(Optional.empty()));
        cache = Optional.empty();
        cache = wanted.map(this::openCache);
        node.ifPresent(it -> it.purges().follow(cache));
    }

    private static void requireHeap(CacheConfig config) {
        long heap = Runtime.getRuntime().maxMemory();
        if (config.memory() + config.buffers() > heap / 100 * HEAP_PERCENT_MAX) {
            throw new IllegalArgumentException(
                    "cache.memory and cache.buffers exceed " + HEAP_PERCENT_MAX + " % of the heap of "
                            + Formats.bytes(heap) + ": lower them, or raise -Xmx in MERIDIAN_JAVA_OPTIONS");
        }
    }

    private HttpCache openCache(CacheConfig config) {
        BooleanSupplier isDiskFull =
                () -> node.filter(it -> it.context().diskAlarm().wasAtReserve()).isPresent();
        try {
            // A name that nothing else has, because the cache deletes what it finds there.
            return new HttpCache(
                    config,
                    new HttpCache.Host(
                            folder.resolve("meridian-http-cache"),
                            context.environment(),
                            isDiskFull,
                            node.isPresent()));
        } catch (UncheckedIOException e) {
            throw new IllegalArgumentException("cache: cannot use " + folder + ": " + e.getMessage(), e);
        }
    }

    /** Each node applies a bucket's changes itself, so they need no entry in the purge log. */
    private void watch(String bucket) {
        HttpCache current = cache.orElseThrow();
        objects()
                .ifPresent(source -> bucketWatches.computeIfAbsent(
                        bucket,
                        _ -> source.watch(bucket, new ObjectSource.Listener() {
                            @Override
                            public void changed(List<String> keys) {
                                current.purge(Purge.ofTags(keys.stream()
                                        .map(key -> BucketTree.tag(bucket, key))
                                        .collect(Collectors.toSet())));
                            }

                            @Override
                            public void reset() {
                                current.purge(Purge.ofTags(Set.of(BucketTree.tag(bucket))));
                            }
                        })));
    }

    private void configureAcme(Optional<AcmeConfig> config) {
        Path own = folder.resolve("acme");
        AcmeStore store = node.<AcmeStore>map(
                        it -> new AcmeStore.InCluster(it.context().state()))
                .orElseGet(() -> new AcmeStore.InFolder(context.environment().disk(), own));
        acme.configure(config, store, own);
    }

    /** @throws IllegalArgumentException if the configuration needs a node, and there is none */
    List<BuiltInHandler> builtIns(GatewayConfig config) {
        List<BuiltInHandler> handlers = new ArrayList<>();
        if (Stream.concat(Stream.of(config.guard()), config.routes().stream().flatMap(route -> route.guard().stream()))
                .anyMatch(guard -> guard.login().isPresent())) {
            context.users()
                    .flatMap(ClusterUsers::sessions)
                    .ifPresent(sessions -> handlers.add(request -> BrowserLogin.handle(sessions, request)));
        }
        if (config.cache().acceptsPurges()) {
            AuditTrail audit = context.node().map(it -> it.context().audit()).orElse(AuditTrail.NONE);
            handlers.add(new PurgeHandler(config.cache(), context.users(), purger, audit));
        }
        if (config.acme().isPresent()) {
            handlers.add(acme);
        }
        return List.copyOf(handlers);
    }

    Optional<ObjectSource> objects() {
        return node.flatMap(it -> it.context().services().find(ObjectSource.class));
    }

    /** The gateway's name in Cache-Status. */
    String cacheName() {
        return "meridian"
                + node.map(it -> "-" + it.context().links().self().name()).orElse("");
    }

    Optional<HttpCache> cache() {
        return cache;
    }

    AcmeCertificates acme() {
        return acme;
    }

    Purger purger() {
        return purger;
    }

    @Override
    public void close() {
        replaceCache(Optional.empty());
        acme.close();
    }
}
