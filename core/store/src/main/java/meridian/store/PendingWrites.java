package meridian.store;

import java.util.ArrayList;
import java.util.List;
import meridian.base.Limit;
import org.jspecify.annotations.Nullable;

/**
 * This node's pending writes, by sequence number. Numbers are assigned in deadline order, so overdue writes are at the
 * low end.
 */
final class PendingWrites {
    private final Limit limit;

    /** Grows on demand: a node writes to hundreds of shards. */
    private @Nullable PendingWrite<?>[] ring = new PendingWrite<?>[16];

    private long next = 1;
    private volatile long lowest = 1;

    PendingWrites(Limit limit) {
        this.limit = limit;
    }

    /** Assigns a sequence number; false if the oldest pending write is too far behind. */
    synchronized boolean add(PendingWrite<?> write) {
        if (!limit.allows(next - lowest + 1)) {
            return false;
        }
        if (next - lowest == ring.length) {
            List<PendingWrite<?>> all = all();
            ring = new PendingWrite<?>[2 * ring.length];
            all.forEach(each -> ring[slot(each.number())] = each);
        }
        write.number(next);
        ring[slot(next)] = write;
        next++;
        return true;
    }

    /** The count that the limit applies to: all writes since the oldest pending one. */
    synchronized long count() {
        return next - lowest;
    }

    /** All smaller numbers have their outcome. */
    long lowest() {
        return lowest;
    }

    synchronized void settle(long number) {
        ring[slot(number)] = null;
        long first = lowest;
        while (first < next && ring[slot(first)] == null) {
            first++;
        }
        lowest = first;
    }

    /** The submissions whose deadline has passed. */
    synchronized List<PendingWrite<?>> overdue(long nowNanos) {
        List<PendingWrite<?>> found = new ArrayList<>();
        for (long number = lowest; number < next; number++) {
            PendingWrite<?> write = ring[slot(number)];
            if (write != null) {
                if (!write.isOverdue(nowNanos)) {
                    break;
                }
                found.add(write);
            }
        }
        return found;
    }

    synchronized List<PendingWrite<?>> all() {
        List<PendingWrite<?>> found = new ArrayList<>();
        for (long number = lowest; number < next; number++) {
            PendingWrite<?> write = ring[slot(number)];
            if (write != null) {
                found.add(write);
            }
        }
        return found;
    }

    private int slot(long number) {
        return (int) (number % ring.length);
    }
}
