package meridian.spaces.replica;

import java.util.concurrent.CompletableFuture;
import meridian.raft.Replicator;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Space;
import meridian.spaces.health.NodeState;
import meridian.store.Store;

/** A node's part in a group of either kind. */
public interface OpenSpace extends AutoCloseable {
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

    /** Whether it must be closed and opened again. */
    default boolean isStopped() {
        return false;
    }

    /** Whether this replica was removed from the space. */
    default boolean isRemoved() {
        return false;
    }

    @Override
    void close();
}
