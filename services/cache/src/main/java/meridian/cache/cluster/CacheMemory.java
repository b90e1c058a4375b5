package meridian.cache.cluster;

import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Divides {@code cache.memory} among the caches of a node. Each may use what the others leave, and at least an equal share. */
public final class CacheMemory {
    private final long total;
    private final Map<String, Map<Integer, Long>> used = new ConcurrentHashMap<>();

    public CacheMemory(long total) {
        this.total = total;
    }

    /** Records the size of one shard, and returns the limit for all shards of its cache together. */
    long limit(String cache, int shard, long usedBytes) {
        used.computeIfAbsent(cache, _ -> new ConcurrentHashMap<>()).put(shard, usedBytes);
        LongSummaryStatistics others = used.entrySet().stream()
                .filter(each -> !each.getKey().equals(cache))
                .mapToLong(each -> each.getValue().values().stream()
                        .mapToLong(Long::longValue)
                        .sum())
                .filter(bytes -> bytes > 0)
                .summaryStatistics();
        return Math.max(total - others.getSum(), total / (others.getCount() + 1));
    }
}
