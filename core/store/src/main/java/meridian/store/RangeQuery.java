package meridian.store;

import meridian.base.KeyRange;

/**
 * A range request.
 *
 * @param revision the revision to read at, or 0 for the newest
 * @param limit the maximum number of keys, or 0 for all; the count in the result ignores it
 * @param minMod omit keys with a smaller modification revision; 0 for no bound, as in the next three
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
        long minMod,
        long maxMod,
        long minCreate,
        long maxCreate,
        boolean serializable) {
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
        return new RangeQuery(range, 0, 0, SortTarget.KEY, SortOrder.NONE, false, false, 0, 0, 0, 0, false);
    }

    public boolean isInKeyOrder() {
        return sortTarget == SortTarget.KEY && sortOrder != SortOrder.DESCENDING;
    }

    public RangeQuery returning(boolean onlyKeys, boolean onlyCount) {
        return new RangeQuery(
                range,
                revision,
                limit,
                sortTarget,
                sortOrder,
                onlyKeys,
                onlyCount,
                minMod,
                maxMod,
                minCreate,
                maxCreate,
                serializable);
    }

    public RangeQuery withLimit(long newLimit) {
        return new RangeQuery(
                range,
                revision,
                newLimit,
                sortTarget,
                sortOrder,
                keysOnly,
                countOnly,
                minMod,
                maxMod,
                minCreate,
                maxCreate,
                serializable);
    }

    public RangeQuery over(KeyRange newRange) {
        return new RangeQuery(
                newRange,
                revision,
                limit,
                sortTarget,
                sortOrder,
                keysOnly,
                countOnly,
                minMod,
                maxMod,
                minCreate,
                maxCreate,
                serializable);
    }

    public RangeQuery at(long newRevision) {
        return new RangeQuery(
                range,
                newRevision,
                limit,
                sortTarget,
                sortOrder,
                keysOnly,
                countOnly,
                minMod,
                maxMod,
                minCreate,
                maxCreate,
                serializable);
    }

    public RangeQuery asSerializable() {
        return new RangeQuery(
                range,
                revision,
                limit,
                sortTarget,
                sortOrder,
                keysOnly,
                countOnly,
                minMod,
                maxMod,
                minCreate,
                maxCreate,
                true);
    }
}
