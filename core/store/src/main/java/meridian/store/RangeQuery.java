package meridian.store;

import meridian.base.KeyRange;

/**
 * A range request.
 *
 * @param revision the revision to read at, or 0 for the newest
 * @param limit the maximum number of keys, or 0 for all; the count in the result ignores it
 * @param serializable read this node's applied state, without contacting the leader
 */
public record RangeQuery(
        KeyRange range,
        long revision,
        long limit,
        SortTarget sortTarget,
        SortOrder sortOrder,
        boolean keysOnly,
        boolean countOnly,
        Bounds bounds,
        boolean serializable) {
    /** Only keys whose modification and creation revisions lie within these bounds are returned. 0 stands for no bound. */
    public record Bounds(long minMod, long maxMod, long minCreate, long maxCreate) {
        public static final Bounds NONE = new Bounds(0, 0, 0, 0);
    }

    /** The sort field. */
    public enum SortTarget {
        KEY,
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        VALUE
    }

    /** The sort direction. {@code NONE} means the store's order for the key target, and ascending for other targets. */
    public enum SortOrder {
        NONE,
        ASCENDING,
        DESCENDING
    }

    /** The whole range at the newest revision. */
    public static RangeQuery of(KeyRange range) {
        return new RangeQuery(range, 0, 0, SortTarget.KEY, SortOrder.NONE, false, false, Bounds.NONE, false);
    }

    public boolean isInKeyOrder() {
        return sortTarget == SortTarget.KEY && sortOrder != SortOrder.DESCENDING;
    }

    public RangeQuery returning(boolean onlyKeys, boolean onlyCount) {
        return new RangeQuery(range, revision, limit, sortTarget, sortOrder, onlyKeys, onlyCount, bounds, serializable);
    }

    public RangeQuery withLimit(long newLimit) {
        return new RangeQuery(
                range, revision, newLimit, sortTarget, sortOrder, keysOnly, countOnly, bounds, serializable);
    }

    public RangeQuery over(KeyRange newRange) {
        return new RangeQuery(
                newRange, revision, limit, sortTarget, sortOrder, keysOnly, countOnly, bounds, serializable);
    }

    public RangeQuery at(long newRevision) {
        return new RangeQuery(
                range, newRevision, limit, sortTarget, sortOrder, keysOnly, countOnly, bounds, serializable);
    }

    public RangeQuery asSerializable() {
        return new RangeQuery(range, revision, limit, sortTarget, sortOrder, keysOnly, countOnly, bounds, true);
    }
}
