package meridian.cache;

import java.time.Duration;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.cluster.ClusterMember;
import meridian.component.NodeContext;
import meridian.raft.Replicator;
import meridian.raft.Role;

/**
 * Runs while a thread of the cache is stuck. The store's leader needs all of them to choose primaries, so a failover needs
 * another leader.
 */
final class LeaderHandover implements Runnable {
    /** If the cache is stuck on all nodes, the store must not change its leader all the time. */
    private static final Duration INTERVAL_MIN = Duration.ofMinutes(1);

    private final NodeContext node;
    private final Ticker ticker;
    private long lastNanos;

    LeaderHandover(NodeContext node) {
        this.node = node;
        this.ticker = node.ports().ticker();
        this.lastNanos = ticker.nanos() - INTERVAL_MIN.toNanos();
    }

    @Override
    public void run() {
        Replicator.Status group = node.store().group();
        if (group.role() == Role.LEADER && ticker.since(lastNanos).compareTo(INTERVAL_MIN) >= 0) {
            lastNanos = ticker.nanos();
            node.cluster().nodes(ClusterMember::isAlive).stream()
                    .filter(peer -> !peer.equals(group.self()) && isVoter(group, peer))
                    .findFirst()
                    .ifPresent(node.store()::transferLeadership);
        }
    }

    private static boolean isVoter(Replicator.Status group, NodeId peer) {
        return group.members().stream().anyMatch(member -> member.node().equals(peer) && !member.learner());
    }
}
