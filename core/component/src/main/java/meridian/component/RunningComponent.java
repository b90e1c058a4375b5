package meridian.component;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.cluster.ResourceId;
import meridian.server.AdminHandler;
import meridian.server.encryption.Keyring;

/** A component while its node runs. */
public interface RunningComponent extends AutoCloseable {

    /** Stands in for a component that is not configured or not installed. */
    static RunningComponent disabled(String reason) {
        return new RunningComponent() {
            @Override
            public Optional<ComponentStatus> status() {
                return Optional.of(new ComponentStatus(ComponentStatus.State.DISABLED, reason));
            }

            @Override
            public void close() {}
        };
    }

    /**
     * Returns the component's status, or nothing if it has no state of its own. The node adds ports that are taken and threads that
     * are stuck.
     */
    default Optional<ComponentStatus> status() {
        return Optional.empty();
    }

    /**
     * Checks that the component can do without a member. All nodes call this before the member is drained, and again while it is. It
     * may block.
     *
     * @throws meridian.server.Refusal if data would be lost or unavailable without the member
     */
    default void requireRemovable(NodeId member) throws InterruptedException, ExecutionException {}

    /**
     * Returns what this node must still do before a draining member can be removed, one line for each task. Polled on all nodes; may
     * block. The work itself begins when {@link meridian.cluster.Cluster} shows the member as draining.
     */
    default List<String> pendingHandover(NodeId member) throws InterruptedException, ExecutionException {
        return List.of();
    }

    /** Updates the copies of the keyring that it keeps, after the node has got a new master key. */
    default void masterKeyRotated(Keyring keyring) {}

    /** Returns what has processes from before this time that trust the nodes' CAs as they were at their start. */
    default List<String> startedBefore(long unixMillis) {
        return List.of();
    }

    /**
     * Says what it may lose if the cluster continues with only this node, one sentence for each loss. There is no leader, and the
     * other nodes do not respond.
     */
    default List<String> lossesWhenAlone() {
        return List.of();
    }

    /**
     * Makes its resources available from this node's copies, after the cluster has given up all other members. The system state can be
     * written again. It is called once a second until it returns nothing, and from the start after a restart. It may block.
     *
     * @return what is not available yet
     */
    default List<String> continueAlone() throws InterruptedException, ExecutionException {
        return List.of();
    }

    /**
     * Returns its resources with their current replicas. One node calls this when a user asks, and interrupts it after a few seconds.
     * It must not start an idle component. If it throws, the impact is reported as unknown.
     */
    default List<ResourceImpact> regionImpact() throws InterruptedException, ExecutionException {
        return List.of();
    }

    /**
     * Returns the ids of the resources of which this node stores content, including copies that it has yet to erase. It may block, and must not start an idle component.
     */
    default Collection<ResourceId> storedResources() {
        return List.of();
    }

    /** Returns where it serves clients besides the {@link Component#ports} that it declares. */
    default List<Address> furtherClientAddresses() {
        return List.of();
    }

    /** Returns its data for backups, unless all of that is in its system state. */
    default Optional<BackupSource> backupSource() {
        return Optional.empty();
    }

    /** Returns its handlers for the admin port, by method and path below {@code /api/NAME}, such as {@code GET /history}. */
    default Map<String, AdminHandler> pages() {
        return Map.of();
    }

    /** Returns its handlers outside {@code /api/NAME}, by method and full path, such as {@code GET /console/*}. */
    default Map<String, AdminHandler> pagesByPath() {
        return Map.of();
    }

    /** Announces that the node is stopping, before the first component is closed. It must not block. */
    default void stopping() {}

    /** Stops serving, then shuts down. Called once, even if the node did not finish starting. */
    @Override
    void close();
}
