package meridian.store.state;

import meridian.access.AccessChange;
import meridian.store.KeyValue;
import meridian.store.Store;
import meridian.store.WatchEvent;

/**
 * Receives a store's content as a stream: first users and roles, then leases, then all retained key changes in order.
 * Used to convert between product formats while keeping revisions and versions.
 */
public interface ContentSink {
    /** Receives one of the changes that recreate the users, roles and permissions. */
    void access(AccessChange change);

    void lease(Store.Lease lease);

    /** @param keyValue after the change; for a deletion only key and modification revision are valid */
    void change(WatchEvent.Kind kind, KeyValue keyValue);

    /** Ends the content. The history before the given revision is compacted. */
    void finish(long compactedRevision);
}
