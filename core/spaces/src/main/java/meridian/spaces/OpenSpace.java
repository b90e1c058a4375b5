package meridian.spaces;

import java.util.concurrent.CompletableFuture;
import meridian.base.Disk;
import meridian.raft.Replicator;
import meridian.store.Store;

/** A node's part in a space of either kind. */
interface OpenSpace extends AutoCloseable {
    Store store();

    NodeState.Progress progress();

    /** Until it does it is not served: it could let anybody in. */
    boolean knowsUsers(Space space);

    /** Called several times a second. */
    void refresh(Catalogue catalogue);

    /** The group whose leader reconciles it. */
    Replicator.Status controller();

    /** One step towards what the catalogue says. Called about once a second, when the step before has ended. */
    CompletableFuture<?> reconcile(Catalogue catalogue, long term);

    /** For a backup. Blocks. */
    void export(Disk.Appender out, Disk disk);

    /** Has the space gone on without this folder? */
    default boolean isRemoved() {
        return false;
    }

    @Override
    void close();
}
