package meridian.store.state;

import java.util.List;
import java.util.Optional;
import meridian.raft.Role;
import meridian.store.Store;
import meridian.store.WatchEvent;

/** Listener for state machine events. Called on the state machine's thread: it must not block. */
public interface AppliedListener {
    /**
     * Returns whether the next entry's events should include previous values, which costs an extra read. Called before each entry; the
     * result may be stale when the entry is applied.
     */
    default boolean wantsPrevious() {
        return false;
    }

    /** An entry was applied, and a view that includes it is published. */
    void applied(Changes changes);

    /** The whole state was replaced by a snapshot from another node: all derived data must be reread. */
    void replaced();

    /** This node's role changed, in the order of {@link meridian.raft.StateMachine#roleChanged}. */
    default void roleChanged(Role role, long term) {}

    /**
     * The changes of one entry.
     *
     * @param revision the store's revision afterwards
     * @param term the entry's term
     * @param events in order of revision; empty if they were too many to keep, so that they must be read from the history
     * @param withPrevious whether the events include previous values, at a listener's request
     */
    record Changes(
            long revision,
            long term,
            Optional<List<WatchEvent>> events,
            boolean withPrevious,
            List<Store.Lease> leasesGranted,
            List<Long> leasesEnded) {}
}
