package meridian.edge.cache;

/**
 * When and to whom a response may be served without validation (RFC 9111, 4.2; RFC 5861). Times are Unix milliseconds.
 *
 * @param created when its age was 0
 * @param expires when it becomes stale
 * @param staleWhileRevalidate milliseconds after that
 * @param staleIfError milliseconds after that
 */
public record Freshness(long created, long expires, long staleWhileRevalidate, long staleIfError, Audience audience) {
    /** Of a response that is not stored. */
    static final Freshness NONE = new Freshness(0, 0, 0, 0, Audience.ANONYMOUS);

    private static final long SECOND = 1_000;

    public boolean isFresh(long now) {
        return now < expires;
    }

    public boolean allowsStaleWhileRevalidate(long now) {
        return now < expires + staleWhileRevalidate;
    }

    public boolean allowsStaleIfError(long now) {
        return now < expires + staleIfError;
    }

    /** Whether each use needs a validation of its own. */
    public boolean isNeverFresh() {
        return expires <= created;
    }

    public long ageSeconds(long now) {
        return Math.max(0, now - created) / SECOND;
    }

    /** Negative if it is stale. */
    public long ttlSeconds(long now) {
        return Math.floorDiv(expires - now, SECOND);
    }

    /** After a soft purge. */
    Freshness expiredAt(long time) {
        return new Freshness(created, Math.min(expires, time), staleWhileRevalidate, staleIfError, audience);
    }
}
