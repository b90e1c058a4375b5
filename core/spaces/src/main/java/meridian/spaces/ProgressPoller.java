package meridian.spaces;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.cluster.Rpc;
import meridian.net.Service;

/** Polls all nodes for the progress of their replicas. Concurrent callers share one round. */
final class ProgressPoller implements Census {
    private static final Rpc.Spec<Boolean, NodeState> PROGRESS = new Rpc.Spec<>(
            Service.named("spaces-progress", Service.Lane.URGENT),
            Rpc.Codec.json(Boolean.class),
            new Rpc.Codec<>(NodeState::encode, NodeState::decode));
    private static final Duration TIMEOUT = Duration.ofMillis(1500);

    private final Rpc<Boolean, NodeState> rpc;
    private CompletableFuture<Map<NodeId, NodeState>> round = CompletableFuture.completedFuture(Map.of());

    ProgressPoller(Cluster cluster, Supplier<Map<Integer, NodeState.Progress>> groups, long backup) {
        this.rpc = cluster.rpc(PROGRESS, _ -> new NodeState(groups.get(), roundTrips(cluster), backup));
    }

    private static Map<NodeId, Duration> roundTrips(Cluster cluster) {
        Map<NodeId, Duration> roundTrips = new HashMap<>();
        cluster.members().forEach(member -> member.roundTrip().ifPresent(time -> roundTrips.put(member.node(), time)));
        roundTrips.remove(cluster.self().node());
        return roundTrips;
    }

    @Override
    public synchronized CompletableFuture<Map<NodeId, NodeState>> take() {
        if (round.isDone()) {
            round = rpc.callAll(true, TIMEOUT);
        }
        return round.copy();
    }
}
