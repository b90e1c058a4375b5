package meridian.edge.telemetry;

/** Cache counters, since the start or between two samples. */
public record CacheCounters(long lookups, long hits, long savedBytes) {
    public static final CacheCounters NONE = new CacheCounters(0, 0, 0);

    public CacheCounters plus(CacheCounters other) {
        return new CacheCounters(lookups + other.lookups, hits + other.hits, savedBytes + other.savedBytes);
    }

    public CacheCounters since(CacheCounters earlier) {
        return new CacheCounters(lookups - earlier.lookups, hits - earlier.hits, savedBytes - earlier.savedBytes);
    }
}
