package meridian.cache.cluster;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import meridian.cache.engine.Cache;

/**
 * Divides {@code cache.memory} among the caches of a node. A private cache has what it has reserved. Each of the others may use
 * what the rest leave, and at least an equal share.
 */
public final class CacheMemory {
    private final long total;

    /** The shards of each cache, by their numbers. */
    private final Map<String, Map<Integer, Cache>> caches = new ConcurrentHashMap<>();

    private volatile Map<String, Long> reserved = Map.of();

    public CacheMemory(long total) {
        this.total = total;
    }

    /** @param bytes by the {@link CacheScope#suffix} of each private cache */
    public void reserve(Map<String, Long> bytes) {
        reserved = bytes;
    }

    /** Counts a shard's size from now on, and gives it one of that many equal parts of its cache's limit. */
    void assign(String cache, int number, Cache shard, long parts) {
        caches.computeIfAbsent(cache, _ -> new ConcurrentHashMap<>()).put(number, shard);
        shard.settings().share(() -> limit(cache), parts);
    }

    private long limit(String cache) {
        Map<String, Long> reservations = reserved;
        long allReserved =
                reservations.values().stream().mapToLong(Long::longValue).sum();
        Long own = reservations.get(cache);
        if (own != null) {
            // A node may have less memory than the one that has accepted the reservations.
            return allReserved <= total ? own : (long) ((double) own / allReserved * total);
        }
        long rest = Math.max(0, total - allReserved);
        long usedByOthers = 0;
        int inUse = 1;
        for (Map.Entry<String, Map<Integer, Cache>> each : caches.entrySet()) {
            if (!each.getKey().equals(cache) && !reservations.containsKey(each.getKey())) {
                long used = each.getValue().values().stream()
                        .mapToLong(Cache::usedBytes)
                        .sum();
                usedByOthers += used;
                inUse += used > 0 ? 1 : 0;
            }
        }
        return Math.max(rest - usedByOthers, rest / inUse);
    }
}
