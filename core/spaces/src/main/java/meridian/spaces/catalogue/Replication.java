package meridian.spaces.catalogue;

import java.util.List;
import meridian.spaces.Restriction;

/**
 * How a Raft space is divided and replicated.
 *
 * @param copies of each group, all of which vote; 0 if every node has one
 * @param full whether the shards together exceed the quota
 * @param readLeases whether its leaders serve linearizable reads under a lease
 * @param restrictions a space that has had a residency keeps one, since it does not return to all nodes
 */
public record Replication(
        int copies, boolean sharded, boolean full, boolean readLeases, List<Restriction> restrictions) {
    public static final Replication EVERYWHERE = new Replication(0, false, false, false);

    public Replication(int copies, boolean sharded, boolean full, boolean readLeases) {
        this(copies, sharded, full, readLeases, List.of());
    }

    Replication withReadLeases(boolean enabled) {
        return new Replication(copies, sharded, full, enabled, restrictions);
    }

    public Replication with(List<Restriction> next) {
        return new Replication(copies, sharded, full, readLeases, next);
    }
}
