package meridian.cache.engine;

/** Counters since the start. Written by the cache's thread; other threads may read slightly stale values. */
public final class CacheStats {
    long commands;
    long connections;
    long hits;
    long misses;
    long expired;
    long evicted;
    long refused;

    void polled(boolean found) {
        if (found) {
            hits++;
        } else {
            misses++;
        }
    }

    public long commands() {
        return commands;
    }

    public long connections() {
        return connections;
    }

    public long hits() {
        return hits;
    }

    public long misses() {
        return misses;
    }

    public long expired() {
        return expired;
    }

    public long evicted() {
        return evicted;
    }

    /** Commands denied by access control. */
    public long refused() {
        return refused;
    }
}
