package meridian.cache.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;

/**
 * What the {@link ShardAgent} publishes to the shards' threads. Immutable.
 *
 * @param map of this node's region
 * @param otherRegions their maps, by name
 * @param connected whether this node may serve; otherwise others may have taken over its shards
 * @param memoryShares the number of shards that share a node's memory
 */
record ShardView(
        ShardMap map,
        Map<String, ShardMap> otherRegions,
        List<ClusterMember> members,
        boolean connected,
        int memoryShares) {
    /** A shard's primary in each of the other regions. */
    Map<String, NodeId> ownersElsewhere(int shard) {
        Map<String, NodeId> primaries = new TreeMap<>();
        otherRegions.forEach((name, other) -> other.shards()
                .get(shard)
                .ownerIfAny()
                .map(NodeId::new)
                .filter(node -> members.stream().map(ClusterMember::node).anyMatch(node::equals))
                .ifPresent(primary -> primaries.put(name, primary)));
        return primaries;
    }

    /**
     * The nodes of other regions that may have subscribers: the primaries of the first shard, and the members that no
     * map lists, because the map of their region may not have arrived here yet.
     */
    List<NodeId> subscribersElsewhere(NodeId self) {
        List<NodeId> nodes = new ArrayList<>(ownersElsewhere(0).values());
        members.stream()
                .map(ClusterMember::node)
                .filter(node -> !node.equals(self) && !isListed(node.name()))
                .forEach(nodes::add);
        return nodes;
    }

    private boolean isListed(String node) {
        return map.places().containsKey(node)
                || otherRegions.values().stream()
                        .anyMatch(other -> other.places().containsKey(node));
    }
}
