package meridian.edge.quota;

/** Per-client state of one rate limit. Shared by all event loops; never blocks. */
public interface Quota {
    /**
     * Counts one request.
     *
     * @param client a unique client key
     * @param now by the ticker
     * @return 0 if it is allowed; otherwise it was not counted, and may be retried after this many nanoseconds
     */
    long take(long client, long now);

    /** Refunds the last counted request. */
    void release(long client, long now);
}
