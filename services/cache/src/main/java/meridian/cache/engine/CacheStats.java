package meridian.cache.engine;

/** What has happened since the start. Written by the cache's thread; who reads it elsewhere may be a moment behind. */
public final class CacheStats {
    long commands;
    long connections;
    long hits;
    long misses;
    long expired;
    long evicted;
    long refused;

    void looked(boolean found) {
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

    /** Of clients who may not. */
    public long refused() {
        return refused;
    }
}
