package meridian.edge.telemetry;

/** What the cache did with a request. */
public enum CacheResult {
    /** The route has no cache. */
    NONE(false),
    HIT(true),
    /** Served while it is revalidated, or because the origin failed. */
    STALE(true),
    /** The origin confirmed the stored response. */
    REVALIDATED(true),
    /** It got the response to a concurrent request. */
    COLLAPSED(true),
    MISS(false),
    /** It was forwarded without the cache. */
    BYPASS(false);

    private final boolean savesBody;

    CacheResult(boolean savesBody) {
        this.savesBody = savesBody;
    }

    /** Whether the origin did not have to send the body. These count as hits in the hit rate. */
    boolean savesBody() {
        return savesBody;
    }
}
