package meridian.cache;

import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.cache.cluster.CacheCluster;
import meridian.cache.engine.Cache;
import meridian.cache.engine.CacheStats;
import meridian.cache.engine.Eviction;
import meridian.component.ComponentStatus;
import meridian.component.ConsolePage;
import meridian.component.Problem;

/** The details in the cache's status. */
record CacheStatus(
        String listen,
        long keys,
        long bytes,
        long hits,
        long misses,
        long evicted,
        long unconfirmedWrites,
        long regionBacklog,
        boolean idle,
        List<Shard> shards) {
    private static final int MEBIBYTE = 1 << 20;

    /** A shard's primary and its number of replicas, which only the primary knows.  */
    record Shard(String owner, int copies) {}

    static ComponentStatus of(CacheServer server, long memory) {
        CacheCluster cacheCluster = server.cluster();
        List<Cache> caches = cacheCluster.allCaches();
        CacheStatus details = new CacheStatus(
                server.address().toString(),
                CacheMetrics.keys(caches),
                caches.stream().mapToLong(Cache::usedBytes).sum(),
                sum(caches, CacheStats::hits),
                sum(caches, CacheStats::misses),
                sum(caches, CacheStats::evicted),
                cacheCluster.lag().writes(),
                cacheCluster.lag().keys(),
                cacheCluster.isIdle(),
                IntStream.range(0, cacheCluster.caches().size())
                        .mapToObj(i -> new Shard(
                                cacheCluster.primary(i).map(NodeId::name).orElse(""),
                                caches.get(i).replicas()))
                        .toList());
        ComponentStatus status = details.summarize(cacheCluster, memory).withDetails(details);
        if (cacheCluster.mayHaveLostWrites()) {
            status = status.with(
                    Problem.warning(
                            "The cache may have lost acknowledged writes",
                            "Most copies of a shard had no file. Check the data, or restore a backup. A restart of the node clears this warning."));
        }
        if (caches.stream().anyMatch(CacheStatus::isFull)) {
            status = status.with(
                    Problem.warning(
                            "The cache is full and refuses new data",
                            "Delete keys, or raise cache.memory. For an application in `meridian cache private list`, raise the memory in its file."));
        }
        return status;
    }

    private static boolean isFull(Cache cache) {
        return cache.settings().eviction() == Eviction.NOEVICTION
                && cache.usedBytes() > cache.settings().memory();
    }

    private ComponentStatus summarize(CacheCluster cacheCluster, long memory) {
        if (idle) {
            return new ComponentStatus(ComponentStatus.State.IDLE, listen + ": waiting for its first client");
        }
        String role = shards.size() == 1
                ? cacheCluster.owned() == 1 ? "primary" : "replica"
                : "primary of " + cacheCluster.owned() + " of " + shards.size() + " shards";
        CacheCluster.Health health = cacheCluster.health();
        return new ComponentStatus(
                health.state(),
                listen + ": " + role + ", " + keys + " keys, " + bytes / MEBIBYTE + " of " + memory / MEBIBYTE + " MiB"
                        + (health.reason().isEmpty() ? "" : "; " + health.reason()));
    }

    private static long sum(List<Cache> caches, ToLongFunction<CacheStats> count) {
        return caches.stream()
                .mapToLong(cache -> count.applyAsLong(cache.counts()))
                .sum();
    }

    static ConsolePage.Headline headline(List<CacheStatus> nodes) {
        long hits = ConsolePage.sum(nodes, CacheStatus::hits);
        long lookups = hits + ConsolePage.sum(nodes, CacheStatus::misses);
        return new ConsolePage.Headline(
                Formats.count(ConsolePage.max(nodes, CacheStatus::keys), "key"),
                lookups == 0 ? "" : "hit rate " + Formats.percent((double) hits / lookups));
    }
}
