package meridian.store;

import meridian.base.KeyRange;

/**
 * A watch request.
 *
 * @param startRevision the first revision to watch, or 0 for changes after now
 * @param withPrevious include the previous key-value pair in each event
 */
public record WatchQuery(
        KeyRange range, long startRevision, boolean withPuts, boolean withDeletes, boolean withPrevious) {}
