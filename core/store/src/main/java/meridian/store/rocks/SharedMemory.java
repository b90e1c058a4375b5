package meridian.store.rocks;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Cache;
import org.rocksdb.HyperClockCache;

/**
 * One block cache and one budget of write buffers for any number of databases. A busy database can use what the idle ones do not need.
 *
 * <p>RocksDB's own write buffer manager flushes the database that is being written, however little it holds, so idle databases would keep
 * the budget. This class flushes the one that holds the most.
 */
public final class SharedMemory {
    private static final int SHARDS_BY_SIZE = -1;

    /** The buffers are measured whenever this fraction of the budget has been written. */
    private static final int CHECKS_PER_BUDGET = 16;

    private final long writeBufferBytes;
    private final long blockCacheBytes;
    private final Set<Database> databases = ConcurrentHashMap.newKeySet();
    private final AtomicLong uncheckedBytes = new AtomicLong();
    private @Nullable Cache cache;
    private int cacheUsers;

    SharedMemory(long writeBufferBytes, long blockCacheBytes) {
        this.writeBufferBytes = writeBufferBytes;
        this.blockCacheBytes = blockCacheBytes;
    }

    /** Returns the cache, which exists until each caller has released it. */
    synchronized Cache holdCache() {
        if (cache == null) {
            // Lookups are lock-free, which also helps the apply thread: it reads a row for every put.
            cache = new HyperClockCache(blockCacheBytes, 0, SHARDS_BY_SIZE, false);
        }
        cacheUsers++;
        return cache;
    }

    synchronized void releaseCache() {
        if (--cacheUsers == 0) {
            Objects.requireNonNull(cache).close();
            cache = null;
        }
    }

    /** Returns how much of the block cache is in use. */
    public synchronized long cachedBytes() {
        return cache == null ? 0 : cache.getUsage();
    }

    /** Returns the size of all write buffers, without those that are being flushed. */
    public long bufferedBytes() {
        long bytes = 0;
        for (Database database : databases) {
            if (database.hold()) {
                try {
                    bytes += database.bufferedBytes();
                } finally {
                    database.release();
                }
            }
        }
        return bytes;
    }

    void add(Database database) {
        databases.add(database);
    }

    void remove(Database database) {
        databases.remove(database);
    }

    /** Counts a write, and starts a flush if the budget is exceeded. */
    void wrote(long bytes) {
        if (databases.size() > 1 && uncheckedBytes.addAndGet(bytes) > writeBufferBytes / CHECKS_PER_BUDGET) {
            uncheckedBytes.set(0);
            List<Database> held = databases.stream().filter(Database::hold).toList();
            try {
                flushLargest(held);
            } finally {
                held.forEach(Database::release);
            }
        }
    }

    private void flushLargest(List<Database> held) {
        Map<Database, Long> buffered = new HashMap<>();
        held.forEach(database -> buffered.put(database, database.bufferedBytes()));
        while (buffered.values().stream().mapToLong(Long::longValue).sum() > writeBufferBytes) {
            Database largest = Collections.max(buffered.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            largest.startFlush();
            buffered.remove(largest);
        }
    }
}
