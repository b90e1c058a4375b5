package meridian.store.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.base.KeyRange;
import meridian.store.WatchEvent;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.Rows;
import meridian.store.rocks.Scan;
import meridian.store.rocks.Stored;
import org.jspecify.annotations.Nullable;

/**
 * Reads those changes of a sealed shard that a compaction retains. They are the same on all replicas, whichever rows each of them has
 * physically removed so far.
 */
final class RetainedChanges implements AutoCloseable {
    private static final long BATCH_BYTES = 256 << 10;

    private final Stored stored;
    private final KeyRange range;
    private final long compacted;
    private final Scan scan;
    private @Nullable WatchEvent next;

    /** @param compacted is at least the shard's own compacted revision */
    RetainedChanges(Stored stored, KeyRange range, long compacted) {
        this.stored = stored;
        this.range = range;
        this.compacted = compacted;
        this.scan = stored.sweep(ColumnFamily.CHANGES);
    }

    /** Returns the next changes of two shards in the order of their revisions. The list is empty at the end. */
    static List<WatchEvent> nextBatch(RetainedChanges lower, RetainedChanges upper) {
        List<WatchEvent> batch = new ArrayList<>();
        for (long bytes = 0; bytes < BATCH_BYTES; bytes += batch.getLast().bytes()) {
            RetainedChanges older = lower.nextRevision() <= upper.nextRevision() ? lower : upper;
            if (older.next == null) {
                break;
            }
            batch.add(older.next);
            older.next = null;
        }
        return batch;
    }

    private long nextRevision() {
        for (; next == null && scan.isValid(); scan.next()) {
            Rows.Change change = Rows.change(scan.key(), scan.value());
            if (range.contains(change.keyValue().key()) && isRetained(change)) {
                next = new WatchEvent(change.kind(), change.keyValue(), Optional.empty());
            }
        }
        return next == null ? Long.MAX_VALUE : next.revision();
    }

    private boolean isRetained(Rows.Change change) {
        long revision = change.keyValue().modRevision();
        if (change.kind() == WatchEvent.Kind.DELETE) {
            return revision >= compacted;
        }
        return revision > compacted
                || stored.at(change.keyValue().key(), compacted)
                        .filter(version -> version.revision() == revision)
                        .isPresent();
    }

    @Override
    public void close() {
        scan.close();
    }
}
