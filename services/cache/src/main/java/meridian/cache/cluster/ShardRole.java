package meridian.cache.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.NodeId;
import meridian.cache.engine.Cache;
import meridian.cluster.ClusterMember;

/** This node's part in one shard: primary, replica, or none. Used by the shard's thread. */
sealed interface ShardRole permits LocalShard, PersistentRole {
    Cache cache();

    /** Its primary; empty during a handover. For any thread. */
    Optional<NodeId> primary();

    boolean isOwn();

    /**
     * Called several times a second, and on each change.
     *
     * @param connected whether this node knows a leader of the store; otherwise others may have taken over its shards
     * @param elsewhere the shard's primaries in other regions
     */
    void poll(ShardMap.Shard next, boolean connected, Map<String, NodeId> elsewhere);

    /** Whether it has periodic work even without clients. */
    boolean needsFrequentPolls();

    /** Called ten times a second, if it {@link #needsFrequentPolls}. */
    default void tick(List<ClusterMember> members, int replicas) {}

    /** Whether this node, as primary or replica, has nothing left to copy. */
    boolean isInSync();

    /** Why it accepts no writes, beyond what the map shows. */
    default Optional<CacheCluster.Health> problem() {
        return Optional.empty();
    }

    /** Whether it depends on a node, even if the map no longer lists it. For any thread. */
    default boolean needs(NodeId node) {
        return false;
    }

    /** For any thread. */
    CacheCluster.Lag lag();

    /** Whether it may have lost writes that it had fsynced. For any thread. */
    default boolean mayHaveLostWrites() {
        return false;
    }

    ShardMap.Holding holding();
}
