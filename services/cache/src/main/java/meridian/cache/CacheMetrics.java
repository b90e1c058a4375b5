package meridian.cache;

import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import meridian.cache.cluster.CacheCluster;
import meridian.cache.cluster.ClientMemory;
import meridian.cache.engine.Cache;
import meridian.server.MetricSource;
import meridian.server.Metrics;

/** Prometheus metrics of the cache. */
final class CacheMetrics {
    private CacheMetrics() {}

    static void register(Metrics metrics, CacheServer server) {
        CacheCluster cacheCluster = server.cluster();
        metrics.observe(cacheCluster::lag)
                .gauge(
                        "meridian.cache.unconfirmed.writes",
                        "Cache writes that no replica has confirmed; a failover would lose them",
                        CacheCluster.Lag::writes)
                .gauge(
                        "meridian.cache.region.backlog.keys",
                        "Keys of the cache that another region has not confirmed",
                        CacheCluster.Lag::keys)
                .counter(
                        "meridian.cache.region.forgotten",
                        "Tombstones dropped for lack of memory before all regions had confirmed them",
                        CacheCluster.Lag::forgotten);
        metrics.observe(cacheCluster.around()::clientMemory)
                .gauge(
                        "meridian.cache.client.bytes",
                        "Memory of cache clients besides keys; cache.client-memory limits it",
                        ClientMemory::used)
                .counter(
                        "meridian.cache.client.evictions",
                        "Clients of the cache that were disconnected because cache.client-memory was used up",
                        ClientMemory::evictions);
        MetricSource<List<Cache>> observed = metrics.observe(cacheCluster::allCaches);
        observed.gauge("meridian.cache.keys", "Keys in the cache that this node holds", CacheMetrics::keys)
                .gauge("meridian.cache.bytes", "Memory used by the cache's keys and values", sum(Cache::usedBytes))
                .gauge(
                        "meridian.cache.limit.bytes",
                        "The cache's memory limit, above which keys are evicted",
                        each -> each.getFirst().settings().total())
                .gauge(
                        "meridian.cache.clients",
                        "Clients of the cache that are connected to this node",
                        _ -> server.connections())
                .gauge(
                        "meridian.cache.copies",
                        "Other nodes that have a complete replica of the cache",
                        each -> each.stream().mapToInt(Cache::replicas).min().orElse(0))
                .counter(
                        "meridian.cache.commands",
                        "Commands that the cache has run",
                        sum(each -> each.counts().commands()))
                .counter(
                        "meridian.cache.hits",
                        "Key lookups that hit the cache",
                        sum(each -> each.counts().hits()))
                .counter(
                        "meridian.cache.misses",
                        "Key lookups that missed the cache",
                        sum(each -> each.counts().misses()))
                .counter(
                        "meridian.cache.expired",
                        "Keys that have expired",
                        sum(each -> each.counts().expired()))
                .counter(
                        "meridian.cache.evicted",
                        "Keys evicted for lack of memory",
                        sum(each -> each.counts().evicted()))
                .counter(
                        "meridian.cache.refused",
                        "Cache commands denied by access control",
                        sum(each -> each.counts().refused()));
    }

    private static ToDoubleFunction<List<Cache>> sum(ToLongFunction<Cache> metric) {
        return shards -> shards.stream().mapToLong(metric).sum();
    }

    static long keys(List<Cache> shards) {
        return shards.stream()
                .flatMap(cache -> cache.databases().stream())
                .mapToLong(each -> each.keys().size())
                .sum();
    }
}
