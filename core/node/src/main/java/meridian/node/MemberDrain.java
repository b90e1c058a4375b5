package meridian.node;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.cluster.Rpc;
import meridian.cluster.SystemState;
import meridian.component.RunningComponent;
import meridian.server.Refusal;

/** The part of {@code meridian member remove} that makes all components hand a member's replicas over. */
final class MemberDrain {

    private static final Rpc.Spec<String, Progress> PROGRESS =
            Rpc.Spec.of("drain-progress", String.class, Progress.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private static final String NOT_DRAINING = "notifying the nodes";

    private final Cluster cluster;
    private final Map<String, RunningComponent> components;
    private final Rpc<String, Progress> progress;

    /** @param refusal empty unless the member cannot be removed */
    record Progress(List<String> pending, String refusal) {}

    MemberDrain(Cluster cluster, Map<String, RunningComponent> components) {
        this.cluster = cluster;
        this.components = components;
        this.progress = cluster.rpc(PROGRESS, name -> progressHere(new NodeId(name)));
    }

    Set<String> pending(NodeId member) throws InterruptedException, ExecutionException {
        if (cluster.nodes(each -> !each.draining() && !each.node().equals(member))
                .isEmpty()) {
            throw new Refusal(REFUSED, "No other member can take over from " + member + ".");
        }
        Map<NodeId, Progress> responses =
                progress.callAll(member.name(), TIMEOUT).get();
        Set<String> pending = new TreeSet<>();
        // A member that is down must not block the removal of another one that is down.
        cluster.nodes(each -> !responses.containsKey(each.node()) && each.isAlive())
                .forEach(node -> pending.add(node + " has not reported yet"));
        for (Progress each : responses.values()) {
            if (!each.refusal.isEmpty()) {
                throw new Refusal(REFUSED, each.refusal);
            }
            pending.addAll(each.pending);
        }
        // Nothing is moved before all nodes have agreed that the member can be removed.
        if (cluster.nodes(ClusterMember::draining).contains(member) || pending.equals(Set.of(NOT_DRAINING))) {
            try {
                cluster.drain(member);
            } catch (SystemState.Unavailable e) {
                pending.add(String.valueOf(e.getMessage()));
            }
        }
        return pending;
    }

    private Progress progressHere(NodeId member) {
        boolean draining = cluster.nodes(ClusterMember::draining).contains(member);
        List<String> pending = new ArrayList<>(draining ? List.of() : List.of(NOT_DRAINING));
        for (Map.Entry<String, RunningComponent> each : components.entrySet()) {
            try {
                each.getValue().requireRemovable(member);
                if (draining) {
                    each.getValue().pendingHandover(member).forEach(line -> pending.add(each.getKey() + ": " + line));
                }
            } catch (Refusal e) {
                return new Progress(List.of(), String.valueOf(e.getMessage()));
            } catch (InterruptedException | ExecutionException | RuntimeException e) {
                pending.add(each.getKey() + ": " + e.getMessage());
            }
        }
        return new Progress(pending, "");
    }
}
