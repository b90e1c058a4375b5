package meridian.cache;

import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import meridian.cache.engine.Cache;
import meridian.cache.cluster.ClientMemory;
import meridian.cache.cluster.CacheCluster;
import meridian.server.Metrics;
import meridian.server.MetricSource;

/** What Prometheus is told of the cache. */
final class CacheMetrics {
    private CacheMetrics() {}

    static void register(Metrics metrics, CacheCluster spread) {
        metrics.observe(spread::lag)
                .gauge(
                        "meridian.cache.unconfirmed.writes",
                        "Writes to the cache that no copy has confirmed; a fail-over would lose them",
                        CacheCluster.Lag::writes)
                .gauge(
                        "meridian.cache.region.backlog.keys",
                        "Keys of the cache that another region has not confirmed",
                        CacheCluster.Lag::keys)
                .counter(
                        "meridian.cache.region.forgotten",
                        "Deletions that were forgotten for want of memory before all regions had confirmed them",
                        CacheCluster.Lag::forgotten);
        metrics.observe(spread.around()::clientMemory)
                .gauge(
                        "meridian.cache.client.bytes",
                        "What clients of the cache hold besides keys; cache.client-memory limits it",
                        ClientMemory::used)
                .counter(
                        "meridian.cache.client.evictions",
                        "Clients of the cache that were disconnected because cache.client-memory was used up",
                        ClientMemory::evictions);
        MetricSource<List<Cache>> observed = metrics.observe(spread::caches);
        observed.gauge("meridian.cache.keys", "Keys in the cache that this node holds", CacheMetrics::keys)
                .gauge("meridian.cache.bytes", "What the cache's keys and values take in memory", sum(Cache::usedBytes))
                .gauge(
                        "meridian.cache.limit.bytes",
                        "What the cache may take in memory; then keys have to go",
                        each -> each.getFirst().settings().total())
                .gauge(
                        "meridian.cache.clients",
                        "Clients of the cache that are connected to this node",
                        sum(Cache::clientCount))
                .gauge(
                        "meridian.cache.copies",
                        "Other nodes that have all of the cache",
                        each -> each.stream().mapToInt(Cache::copies).min().orElse(0))
                .counter(
                        "meridian.cache.commands",
                        "Commands that the cache has run",
                        sum(each -> each.counts().commands()))
                .counter(
                        "meridian.cache.hits",
                        "Keys that were asked for and in the cache",
                        sum(each -> each.counts().hits()))
                .counter(
                        "meridian.cache.misses",
                        "Keys that were asked for and not in the cache",
                        sum(each -> each.counts().misses()))
                .counter(
                        "meridian.cache.expired",
                        "Keys that left the cache because their time was over",
                        sum(each -> each.counts().expired()))
                .counter(
                        "meridian.cache.evicted",
                        "Keys that left the cache for want of memory",
                        sum(each -> each.counts().evicted()))
                .counter(
                        "meridian.cache.refused",
                        "Commands to the cache that their users were not allowed",
                        sum(each -> each.counts().refused()));
    }

    private static ToDoubleFunction<List<Cache>> sum(ToLongFunction<Cache> figure) {
        return shards -> shards.stream().mapToLong(figure).sum();
    }

    static long keys(List<Cache> shards) {
        return shards.stream()
                .flatMap(cache -> cache.databases().stream())
                .mapToLong(each -> each.keys().size())
                .sum();
    }
}
