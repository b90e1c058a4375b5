package meridian.store;

import meridian.base.KeyRange;

/**
 * A watch request.
 *
 * @param startRevision the first revision to watch, or 0 for changes after now
 * @param withPrevious include the previous key-value pair in each event
 */
public record WatchQuery(
        KeyRange range, long startRevision, boolean withPuts, boolean withDeletes, boolean withPrevious) {
    private static final int RANGE_BYTES_PER_WATCHER = 512;

    /** Returns how often it counts against {@code store.watches.watchers-max}. A watcher keeps its range in memory, and keys can be long. */
    public int weight() {
        return 1 + (range.start().length() + range.end().length()) / RANGE_BYTES_PER_WATCHER;
    }
}
