package meridian.store.feed;

import java.util.List;
import java.util.concurrent.ExecutionException;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import org.jspecify.annotations.Nullable;

/** The keys of a space and their changes, for a child process. A page has about a mebibyte. */
public interface FeedStore {
    Page read(Query query) throws InterruptedException, ExecutionException;

    /** Deletes the keys that have not been written since. */
    void delete(Deletion deletion) throws InterruptedException, ExecutionException;

    record Deletion(String space, List<Change> keys) {}

    record Query(String space, Kind kind, KeyRange range, long revision) {}

    enum Kind {
        /** The first keys of the range at the revision, or at the newest if that is 0. */
        BY_KEY,
        /** The keys of the range that were written first, in whole revisions. */
        BY_REVISION,
        /** The changes of the first keys of the range in exactly this revision, in key order. */
        IN_REVISION,
        /** The next puts after the revision. It waits some seconds for one. */
        WATCH_PUTS,
        /** The same with deletions. */
        WATCH_ALL
    }

    /** @param value null for a deletion */
    record Change(Bytes key, @Nullable Bytes value, long revision) {
        public Change withoutValue() {
            return new Change(key, null, revision);
        }
    }

    /**
     * @param revision that the page reaches
     * @param incomplete for a read, whether there are more keys; for a watch, whether the changes have been compacted
     * @param isNextLarge for a watch, whether the next revision has too many changes for a page, and must be read with {@link
     *     Kind#IN_REVISION}
     */
    record Page(List<Change> changes, long revision, boolean incomplete, boolean isNextLarge) {
        public Page(List<Change> changes, long revision, boolean incomplete) {
            this(changes, revision, incomplete, false);
        }
    }
}
