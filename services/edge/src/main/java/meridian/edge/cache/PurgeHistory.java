package meridian.edge.cache;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps responses that were in flight during a purge out of the cache. Purges form a linked list that only requests
 * refer to: each holds the position at which it began, so a purge is garbage once all earlier requests have ended.
 */
public final class PurgeHistory {
    private Position newest = new Position(Purge.ALL);

    /** Before all purges that are still removing entries. */
    private volatile Position settled = newest;

    private int running;

    /** A point in the history. */
    public static final class Position {
        private final Purge purge;
        private volatile @Nullable Position next;

        private Position(Purge purge) {
            this.purge = purge;
        }

        /** @param tags null if they are not known yet */
        boolean isPurgedSince(String url, @Nullable List<String> tags) {
            for (Position later = next; later != null; later = later.next) {
                if (later.purge.matches(url, tags)) {
                    return true;
                }
            }
            return false;
        }
    }

    /** To be taken before an entry is looked up or a response requested. */
    public Position position() {
        return settled;
    }

    /** Records the purge, and then runs {@code remove}, which must remove the entries that exist at that time. */
    void apply(Purge purge, Runnable remove) {
        synchronized (this) {
            Position added = new Position(purge);
            newest.next = added;
            newest = added;
            running++;
        }
        try {
            remove.run();
        } finally {
            synchronized (this) {
                settled = --running == 0 ? newest : settled;
            }
        }
    }

    /** Adds an entry unless it was purged since the position. No purge begins meanwhile. */
    synchronized boolean addUnlessPurged(Position since, Index.Entry entry, Runnable add) {
        boolean isValid = !since.isPurgedSince(entry.key().url(), entry.tags());
        if (isValid) {
            add.run();
        }
        return isValid;
    }
}
