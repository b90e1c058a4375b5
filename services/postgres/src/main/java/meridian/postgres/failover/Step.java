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
    /** Ask for a new epoch. A replica that has restarted since its election may have been promoted, on a disk that has forgotten it. */
    RESIGN,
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
     * @param candidacy the last election in which the running server has reported that position
     */
    public record Local(Replica replica, long promoted, long joined, Optional<Position> fenced, long candidacy) {}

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
        if (local.fenced.isEmpty()) {
            return FENCE;
        }
        if (!isPromotable(topology, local.fenced.get())) {
            return WAIT;
        }
        return local.candidacy == topology.epoch() ? PROMOTE : RESIGN;
    }

    private static Step ofStandby(Topology topology, Local local) {
        if (local.joined == topology.epoch()) {
            return FOLLOW;
        }
        return local.fenced.isEmpty() ? FENCE : JOIN;
    }

    /** A primary that has restarted has used up its epoch. One that has lost WAL since its report was elected in error. */
    static boolean isPromotable(Topology topology, Position position) {
        Election election = topology.election();
        return topology.elected()
                && position.isKnown()
                && position.timeline() < topology.epoch()
                && (election == null || !position.isBefore(election.start()));
    }
}
