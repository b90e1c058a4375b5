package meridian.cluster;

import java.time.Duration;
import java.util.Optional;
import meridian.base.NodeId;

/**
 * A member as this node sees it.
 *
 * @param draining it is about to be removed: it serves, but gets no new replicas and hands its own over
 */
public record ClusterMember(Site site, Liveness liveness, boolean draining, Optional<Duration> roundTrip) {
    /** Raft has a failure detector of its own. */
    public enum Liveness {
        ALIVE,
        /** Disconnected, or its heartbeats are late. This node's opinion only: it may steer requests, but not move data. */
        SUSPECT,
        /** A majority of the voters has suspected it for {@code cluster.dead-after}. It may still serve clients. */
        DEAD,
        /** Its machine refuses connections, so its process is known not to run. */
        STOPPED
    }

    public NodeId node() {
        return site.node();
    }

    public boolean isAlive() {
        return liveness == Liveness.ALIVE;
    }
}
