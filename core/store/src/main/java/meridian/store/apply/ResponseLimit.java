package meridian.store.apply;

import java.util.Optional;
import meridian.base.Limit;
import meridian.store.StoreError;

/**
 * Limits the results of the transactions of one entry, which stay in memory until the entry is applied. The limit decides whether a
 * transaction is refused, so it is a constant: replicas with different heaps must reach the same result.
 */
public final class ResponseLimit {
    /** The limit for an entry. It is low enough for the smallest {@link meridian.store.rocks.MemoryBudget}. */
    public static final long ENTRY_BYTES_MAX = 16L << 20;

    private final Limit limit;
    private long taken;
    private long wanted;

    private ResponseLimit(long bytesMax) {
        this.limit = new Limit("bytes in the responses to the transactions of one entry", bytesMax);
    }

    static ResponseLimit ofEntry() {
        return new ResponseLimit(ENTRY_BYTES_MAX);
    }

    /** Returns the limit for a read-only transaction, which only one replica executes. */
    static ResponseLimit ofRead() {
        return new ResponseLimit(RangeReader.RESPONSE_BYTES_MAX);
    }

    long taken() {
        return taken;
    }

    long max() {
        return limit.max();
    }

    /** Counts more bytes for the current transaction. Returns the error if the limit is exceeded. */
    Optional<StoreError> want(long bytes) {
        wanted += bytes;
        if (!limit.allows(wanted)) {
            return Optional.of(new StoreError.TooLarge(wanted, limit.max()));
        }
        return limit.allows(taken + wanted) ? Optional.empty() : Optional.of(new StoreError.TooManyRequests(limit));
    }

    /** Finishes the current transaction. The bytes of a refused one do not count. */
    void settle(boolean isDone) {
        taken += isDone ? wanted : 0;
        wanted = 0;
    }
}
