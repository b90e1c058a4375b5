package meridian.store.shard;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;

/**
 * The Raft spaces and their groups, as far as this node knows them. It may be stale: a sealed group refuses requests.
 *
 * @param lastNumber of the newest group
 */
public record Layout(Map<String, Keyspace> spaces, Map<Integer, Group> groups, int lastNumber) {
    /**
     * @param internal clients cannot name it
     * @param full whether the shards together exceed the quota
     * @param groups by their first keys. They cover all keys
     */
    public record Keyspace(
            int number,
            String name,
            boolean sharded,
            boolean internal,
            boolean full,
            long quotaBytes,
            NavigableMap<Bytes, Group> groups) {}

    /**
     * @param nodes those that may have a replica
     * @param sealed false while that is not certain
     * @param children replace it in a split or a merge
     * @param parents must all be sealed before it starts
     */
    public record Group(
            int number,
            KeyRange range,
            List<NodeId> nodes,
            boolean sealed,
            List<Group> children,
            List<Integer> parents) {}

    /** Differs from a group that is not listed yet: a retired one has neither locks nor decisions. */
    boolean isRetired(int group) {
        return group <= lastNumber && !groups.containsKey(group);
    }
}
