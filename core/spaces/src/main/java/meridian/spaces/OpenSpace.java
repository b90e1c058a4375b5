package meridian.spaces;

import java.util.concurrent.CompletableFuture;
import meridian.base.Disk;
import meridian.raft.Replicator;
import meridian.store.Store;

/** A node's part in a space of either kind. */
interface OpenSpace extends AutoCloseable {
    Store store();

    NodeState.Progress progress();

    /** Until then the space is not served: it could admit any client. */
    boolean knowsUsers(Space space);

    /** Called several times a second. */
    void refresh(Catalogue catalogue);

    /** The group whose leader reconciles it. */
    Replicator.Status controller();

    /**
     * One step towards the catalogue's desired state. Called about once a second, after the previous step has finished.
     */
    CompletableFuture<?> reconcile(Catalogue catalogue, long term);

    /** For a backup. Blocks. */
    void export(Disk.Appender out, Disk disk);

    /** Whether this replica was removed from the space. */
    default boolean isRemoved() {
        return false;
    }

    @Override
    void close();
}
