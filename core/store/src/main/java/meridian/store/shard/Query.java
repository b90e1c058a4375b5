package meridian.store.shard;

import java.util.List;
import java.util.Optional;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.KeyBrowser;
import meridian.store.KeyValue;
import meridian.store.RangeQuery;
import meridian.store.Store;
import meridian.store.Watcher;
import meridian.store.log.Part;

/**
 * A request to one replica that does not go through the log. Ranges are within the group's own.
 *
 * @param <T> the result
 */
sealed interface Query<T> {
    record Range(RangeQuery query) implements Query<Store.RecentRead> {}

    /** @param revision 0 for the newest */
    record First(KeyRange range, int limit, long revision, boolean keysOnly) implements Query<List<KeyValue>> {}

    /** A read-only transaction. */
    record Evaluate(Part part) implements Query<Store.TransactionResult> {}

    /**
     * A long poll.
     *
     * @param until it returns without events when the keys are closed at this revision, and possibly earlier
     */
    record Changes(KeyRange range, long from, boolean withPrevious, int maxBytes, long until)
            implements Query<Watcher.Batch> {}

    record Browse(KeyBrowser.ListQuery query) implements Query<KeyBrowser.Listing> {}

    record Versions(Bytes key, int limit) implements Query<KeyBrowser.History> {}

    record KeepAlive(long lease) implements Query<Store.Lease> {}

    record TimeToLive(long lease, boolean withKeys) implements Query<Store.LeaseStatus> {}

    record Leases() implements Query<List<Long>> {}

    record MayUse(Permission.Action action, KeyRange range, long lease) implements Query<Boolean> {}

    /** @param closed a revision up to which the replica must have all changes, or 0 */
    record Describe(long closed) implements Query<GroupReport> {}

    record Median() implements Query<Optional<Bytes>> {}

    record RequestMedian() implements Query<Optional<Bytes>> {}
}
