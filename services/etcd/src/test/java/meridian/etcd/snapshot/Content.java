package meridian.etcd.snapshot;

import java.util.ArrayList;
import java.util.List;
import meridian.access.AccessChange;
import meridian.store.KeyValue;
import meridian.store.Store;
import meridian.store.WatchEvent;
import meridian.store.state.ContentSink;

/** Records content in order, so that it can be compared and replayed. */
final class Content implements ContentSink {
    record Change(WatchEvent.Kind kind, KeyValue keyValue) {}

    final List<AccessChange> access = new ArrayList<>();
    final List<Store.Lease> leases = new ArrayList<>();
    final List<Change> changes = new ArrayList<>();
    long compacted;

    @Override
    public void access(AccessChange change) {
        access.add(change);
    }

    @Override
    public void lease(Store.Lease lease) {
        leases.add(lease);
    }

    @Override
    public void change(WatchEvent.Kind kind, KeyValue keyValue) {
        changes.add(new Change(kind, keyValue));
    }

    @Override
    public void finish(long compactedRevision) {
        compacted = compactedRevision;
    }

    void into(ContentSink sink) {
        access.forEach(sink::access);
        leases.forEach(sink::lease);
        changes.forEach(change -> sink.change(change.kind(), change.keyValue()));
        sink.finish(compacted);
    }
}
