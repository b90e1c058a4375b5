package meridian.postgres.failover;

import java.util.Optional;

/** What a node has to do next with its replica. A server always starts as a standby. */
public enum Step {
    WAIT,
    /** Create the first data directory. */
    INITIALIZE,
    /** Copy the primary, under a new id. */
    CLONE,
    /** Disconnect from the primary, and determine the position. */
    FENCE,
    PROMOTE,
    /** Apply the target quorum, and confirm it. */
    LEAD,
    /** Stop the server. */
    DEMOTE,
    /** Ensure that the WAL is a prefix of the primary's. A diverged standby could acknowledge positions that it does not have. */
    JOIN,
    FOLLOW;

    /**
     * @param promoted the epoch in which the running server was promoted; 0 for a standby
     * @param joined the last epoch of which it has joined the primary
     * @param fenced its position, if it has not connected to a primary since that was determined
     */
    public record Local(Replica replica, long promoted, long joined, Optional<Position> fenced) {}

    /** @param first whether this is the first node of the placement */
    public static Step withoutData(Topology topology, String node, boolean first) {
        if (topology.isNew()) {
            return first ? INITIALIZE : WAIT;
        }
        return topology.elected() && !topology.isPrimaryOn(node) ? CLONE : WAIT;
    }

    /** @param topology not older than any that this node has seen, even before a restart */
    public static Step next(Topology topology, Local local) {
        if (local.promoted > 0) {
            return local.promoted == topology.epoch() && topology.successor().isEmpty() ? LEAD : DEMOTE;
        }
        if (topology.elected() && !local.replica.equals(topology.lastPrimary())) {
            return ofStandby(topology, local);
        }
        return local.fenced
                .map(position -> isPromotable(topology, position) ? PROMOTE : WAIT)
                .orElse(FENCE);
    }

    private static Step ofStandby(Topology topology, Local local) {
        if (local.joined == topology.epoch()) {
            return FOLLOW;
        }
        return local.fenced.isEmpty() ? FENCE : JOIN;
    }

    /** A primary that has restarted has used up its epoch. */
    static boolean isPromotable(Topology topology, Position position) {
        return topology.elected() && position.isKnown() && position.timeline() < topology.epoch();
    }
}
