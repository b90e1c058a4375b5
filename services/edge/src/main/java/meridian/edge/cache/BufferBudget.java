package meridian.edge.cache;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Accounts for the bodies that are on the heap but not in the memory cache: those that are being received, written to
 * disk or sent after their eviction. While it is exhausted no further ones are admitted.
 */
final class BufferBudget {
    private final long limit;
    private final AtomicLong used = new AtomicLong();

    BufferBudget(long limit) {
        this.limit = limit;
    }

    boolean hasRoom(long bytes) {
        return used.get() + bytes <= limit;
    }

    /** @param bytes negative to return them */
    void charge(long bytes) {
        used.addAndGet(bytes);
    }

    long used() {
        return used.get();
    }
}
