package meridian.store.watch;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Limit;
import meridian.store.WatchQuery;

/** Limits the memory of the watchers of all groups together. It includes their ranges, since keys can be long, but not their events. */
public final class WatcherMemory {
    public static final WatcherMemory OF_PROCESS =
            new WatcherMemory(Runtime.getRuntime().maxMemory() / 4);

    private static final long WATCHER_BYTES = 1 << 10;

    /** A group gets this much even if the others have used up the limit. */
    private static final long RESERVED_BYTES = 1 << 20;

    private final Limit limit;
    private final AtomicLong total = new AtomicLong();

    WatcherMemory(long bytesMax) {
        this.limit = new Limit("the node's heap for watchers", bytesMax);
    }

    public static long sizeOf(WatchQuery query) {
        return WATCHER_BYTES
                + query.range().start().length()
                + query.range().end().length();
    }

    public Account account() {
        return new Account();
    }

    /** The part that one group holds. */
    public final class Account {
        private long held;

        private Account() {}

        /** Returns the limit if it refuses them. */
        public synchronized Optional<Limit> charge(long bytes) {
            if (held + bytes > RESERVED_BYTES && !limit.allows(total.get() + bytes)) {
                return Optional.of(limit);
            }
            held += bytes;
            total.addAndGet(bytes);
            return Optional.empty();
        }

        /** Releases at most what it holds. */
        public synchronized void release(long bytes) {
            long released = Math.min(bytes, held);
            held -= released;
            total.addAndGet(-released);
        }
    }
}
