package meridian.store.state;

import java.util.Optional;
import meridian.base.Limit;
import meridian.store.StoreError;

/**
 * Memory budget shared by the transactions of one entry, besides what they write. Every node applies every entry, also
 * on replay after a restart, so an oversized one would crash them all permanently.
 */
final class MemoryBudget {
    private final Limit limit;
    private long taken;
    private long wanted;

    MemoryBudget(String what, long bytesMax) {
        this.limit = new Limit(what, bytesMax);
    }

    /** The results of all transactions of an entry stay in memory until the entry is applied. */
    static MemoryBudget responses() {
        return new MemoryBudget(
                "bytes in the responses to the transactions of one entry", RangeReader.RESPONSE_BYTES_MAX);
    }

    /** Deleted keys stay in memory until the entry is written. */
    static MemoryBudget deletions() {
        return new MemoryBudget("bytes that the transactions of one entry delete", 256L << 20);
    }

    long taken() {
        return taken;
    }

    long max() {
        return limit.max();
    }

    /** Reserves more bytes for the transaction. Returns the error if the budget is exceeded. */
    Optional<StoreError> want(long bytes) {
        wanted += bytes;
        if (!limit.allows(wanted)) {
            return Optional.of(new StoreError.TooLarge(wanted, limit.max()));
        }
        return limit.allows(taken + wanted) ? Optional.empty() : Optional.of(new StoreError.TooManyRequests(limit));
    }

    /** Finishes the transaction; a refused one releases its reservation. */
    void settle(boolean isDone) {
        taken += isDone ? wanted : 0;
        wanted = 0;
    }
}
