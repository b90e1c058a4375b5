package meridian.files.chunk;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.base.SplitMix;
import meridian.cluster.ClusterMember;
import meridian.cluster.Residency;
import meridian.cluster.Site;

/**
 * Decides which nodes store a blob. Among the nodes that regions and zones allow, it prefers live ones, and draws them with a
 * probability in proportion to their free space.
 *
 * @param free the free bytes of each node, as far as they are known
 */
public record ReplicaPlanner(List<ClusterMember> members, Map<NodeId, Long> free) {
    public ReplicaPlanner within(Residency residency) {
        return residency.restricts() ? new ReplicaPlanner(residency.applyTo(members), free) : this;
    }

    /** This is weighted rendezvous hashing: nodes that know similar weights mostly find the same order. */
    ChunkPlacement placement(String home, long seed) {
        long unknown = (long)
                free.values().stream().mapToLong(Long::longValue).average().orElse(1);
        return new ChunkPlacement(
                members.stream()
                        .filter(member -> !member.draining())
                        .sorted(Comparator.comparing((ClusterMember member) -> !member.isAlive())
                                .thenComparingDouble(member ->
                                        -Math.log(((SplitMix.rank(seed, member.node()) >>> 11) + 1) * 0x1p-53)
                                                / Math.max(1, free.getOrDefault(member.node(), unknown))))
                        .map(ClusterMember::site)
                        .toList(),
                home);
    }

    /** Returns the nodes for a new blob. */
    public List<NodeId> targets(BlobId id, String home) {
        return nodes(placement(home, id.attempt()).fill(List.of()));
    }

    /** Returns the nodes that should replace those that are missing, are draining or have left. All nodes must agree, so it only avoids full ones. */
    public List<NodeId> replacements(Blob blob, String home) {
        Map<NodeId, Long> coarse = members.stream()
                .collect(Collectors.toMap(
                        ClusterMember::node, member -> free.getOrDefault(member.node(), 1L) > 0 ? Long.MAX_VALUE : 0));
        return nodes(new ReplicaPlanner(members, coarse)
                        .placement(home, blob.id().attempt())
                        .fill(blob.nodes()))
                .stream()
                .filter(node -> !blob.nodes().contains(node))
                .toList();
    }

    /** Returns the listed nodes that should keep their replicas. */
    public List<NodeId> keepers(Blob blob, String home) {
        return new ReplicaPlanner(listed(blob).toList(), free).targets(blob.id(), home);
    }

    /** Returns whether the blob has neither too few replicas nor too many. */
    public boolean isSettled(Blob blob) {
        return surplus(blob) == 0;
    }

    public boolean lacksReplicas(Blob blob) {
        return surplus(blob) < 0;
    }

    private long surplus(Blob blob) {
        return listed(blob).filter(member -> !member.draining()).count()
                - Math.min(
                        ChunkPlacement.REPLICAS,
                        members.stream().filter(member -> !member.draining()).count());
    }

    private Stream<ClusterMember> listed(Blob blob) {
        return members.stream().filter(member -> blob.nodes().contains(member.node()));
    }

    public String regionOf(NodeId node) {
        return members.stream()
                .filter(member -> member.node().equals(node))
                .map(member -> member.site().region())
                .findFirst()
                .orElse("");
    }

    /** Replicas move for balance only while no member is down. */
    public boolean isStable() {
        return members.stream().allMatch(member -> member.isAlive() || member.draining());
    }

    /** Returns a text that changes when the nodes that may store replicas do. */
    public String membership() {
        return members.stream()
                .filter(member -> !member.draining())
                .map(member -> member.node().name() + " " + member.site().region() + " "
                        + member.site().failureDomain())
                .sorted()
                .collect(Collectors.joining(",", "[", "]"));
    }

    private static List<NodeId> nodes(List<Site> sites) {
        return sites.stream().map(Site::node).toList();
    }
}
