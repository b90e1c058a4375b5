package meridian.cli.restore;

import meridian.access.AccessChange;
import meridian.store.KeyValue;
import meridian.store.Store;
import meridian.store.WatchEvent;
import meridian.store.state.ContentSink;

/** Counts what a snapshot holds. */
public final class SnapshotContent implements ContentSink {
    private long revision;
    private long changes;
    private long leases;
    private long users;

    SnapshotContent() {}

    @Override
    public void access(AccessChange change) {
        users += change instanceof AccessChange.AddUser ? 1 : 0;
    }

    @Override
    public void lease(Store.Lease lease) {
        leases++;
    }

    @Override
    public void change(WatchEvent.Kind kind, KeyValue keyValue) {
        revision = keyValue.modRevision();
        changes++;
    }

    @Override
    public void finish(long compactedRevision) {
        revision = Math.max(revision, compactedRevision);
    }

    public long revision() {
        return revision;
    }

    /** Number of retained puts and deletions. */
    public long changes() {
        return changes;
    }

    public long leases() {
        return leases;
    }

    public long users() {
        return users;
    }
}
