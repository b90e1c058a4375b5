package meridian.spaces.replica;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Space;
import meridian.spaces.health.NodeState;
import meridian.store.state.StoreMachine;

/** A node's disk and threads, as {@link GroupHost} needs them. A simulation has its own. */
public interface Replicas {
    /** If so, it opens without other nodes. */
    boolean hasData(Space space, Group group);

    /** Whether this node has yet to start as an initial member. */
    boolean founds(Group group);

    /** Returns whether the group's first state has yet to arrive from a backup. */
    default boolean awaitsBackup(Space space, Group group) {
        return false;
    }

    /** @param parents the sealed states that an initial member of their child starts from */
    Opening open(Space space, Group group, List<StoreMachine> parents);

    /**
     * @param damaged completes if the files cannot be used, so that the result depends on other nodes
     * @param abort ends a wait for other nodes
     */
    record Opening(CompletableFuture<OpenSpace> result, CompletableFuture<?> damaged, Runnable abort) {
        public Opening(CompletableFuture<OpenSpace> result, Runnable abort) {
            this(result, new CompletableFuture<>(), abort);
        }
    }

    /** Notes the end of an open replica's repair, if it has one. It is called at every step. */
    default void checkRepair(int group, OpenSpace replica, Catalogue catalogue) {}

    /** Deletes a replica that is not open. This node never starts as an initial member of the group again. */
    void delete(int group);

    /** Stops the node. */
    void fail(String advice, Throwable cause);

    /** Returns the progress that the node reports. A simulation removes what depends on real threads. */
    default Map<Integer, NodeState.Progress> reported(Map<Integer, NodeState.Progress> progress) {
        return progress;
    }
}
