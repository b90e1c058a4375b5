package meridian.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import meridian.base.Disk;
import meridian.base.NodeId;
import meridian.net.Transport;

/** The steps with which a member whose files are damaged returns to its group as a new incarnation. */
public final class Rejoin {
    private Rejoin() {}

    /** Connects a node that cannot open its replica of the system group to the configured members. */
    public static void connect(Transport transport, RaftConfig config, Disk disk) {
        ClusterBootstrap.readClusterId(config, disk).ifPresent(transport::setClusterId);
        ClusterBootstrap.meetInitialMembers(transport, config);
    }

    /**
     * Returns whether one of these nodes leads the group, and a majority has just confirmed that. This node's replica
     * must be closed. The majority is then one without it, and so the leader has every committed entry. Blocks.
     */
    public static boolean othersHaveAllWrites(Transport transport, Collection<NodeId> nodes, Duration timeout) {
        List<CompletableFuture<Boolean>> answers = nodes.stream()
                .filter(node -> !node.equals(transport.self()))
                .map(node -> transport
                        .call(node, RaftServices.READ_INDEX, new byte[0], timeout)
                        .handle((_, failure) -> failure == null))
                .toList();
        return answers.stream().anyMatch(CompletableFuture::join);
    }

    /** Marks an empty Raft folder, so that its member waits for the group and never starts a new one. */
    public static void prepare(Path folder, Disk disk) {
        disk.replace(folder.resolve(ClusterBootstrap.JOINING), new byte[0]);
    }
}
