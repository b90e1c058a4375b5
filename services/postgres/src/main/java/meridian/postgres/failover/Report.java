package meridian.postgres.failover;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node says about its replica. It will never again act on an epoch before this one.
 *
 * @param replica null while it has no data
 * @param confirmed from a primary: the version of a target that it uses, and of which a quorum has all earlier commits
 * @param caughtUp from a primary: the ids of the standbys that stream its newest WAL
 * @param slots the logical replication slots; from a standby, those that would survive its promotion
 */
public record Report(
        @Nullable Replica replica,
        long epoch,
        Role role,
        Position position,
        long confirmed,
        List<String> caughtUp,
        List<String> slots) {
    public enum Role {
        /** The replica has none of the other roles yet. */
        STARTING,
        /** Disconnected from all primaries, so its position is final. */
        FENCED,
        /** Connected to the primary of the epoch. */
        STANDBY,
        PRIMARY
    }

    public Report(@Nullable Replica replica, long epoch, Role role, Position position) {
        this(replica, epoch, role, position, 0, List.of(), List.of());
    }

    public boolean hasSlotsOf(Report primary) {
        return slots.containsAll(primary.slots);
    }

    public boolean is(Role wanted, Topology topology) {
        return role == wanted && epoch == topology.epoch();
    }
}
