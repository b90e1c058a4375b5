package meridian.flow;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.JsonRow;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** On the leader: assigns pipelines to nodes, and starts scheduled runs. */
final class Scheduler {
    private static final Logger LOG = LoggerFactory.getLogger(Scheduler.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final NodeContext node;
    private final FlowState state;
    private final Rpc<Boolean, Integer> capacity;

    /** @param ownCapacity how many pipelines this node can run now */
    Scheduler(NodeContext node, FlowState state, IntSupplier ownCapacity) {
        this.node = node;
        this.state = state;
        this.capacity = node.cluster()
                .rpc(Rpc.Spec.of("flow-capacity", Boolean.class, Integer.class), _ -> ownCapacity.getAsInt());
    }

    void run() throws InterruptedException, ExecutionException {
        for (FlowState.Deployed each : state.all()) {
            if (state.nextRun(each)
                    .filter(due -> due <= node.ports().clock().unixMillis())
                    .isPresent()) {
                state.update(txn -> state.replace(
                        txn, Optional.of(each.deployment()), each.deployment().replayed(-1)));
            }
        }
        List<FlowState.Deployed> active = state.all().stream()
                .filter(each -> state.settled(each).isEmpty())
                .toList();
        if (active.isEmpty()) {
            return;
        }
        Map<NodeId, Integer> capacities = capacities();
        Map<NodeId, Integer> free = new HashMap<>(capacities);
        active.forEach(each ->
                state.host(each.name()).get().ifPresent(host -> free.merge(new NodeId(host), -1, Integer::sum)));
        active.forEach(each -> place(each, capacities, free));
    }

    Map<NodeId, Integer> capacities() throws InterruptedException, ExecutionException {
        return capacity.callAll(true, TIMEOUT).get();
    }

    /** A pipeline moves when its node is lost or cannot run it, and back to its home region when a node there can. */
    private void place(FlowState.Deployed pipeline, Map<NodeId, Integer> capacities, Map<NodeId, Integer> free) {
        JsonRow<String> row = state.host(pipeline.name());
        Optional<String> assigned = row.get();
        Predicate<ClusterMember> atHome =
                member -> member.site().region().equals(pipeline.version().home());
        List<ClusterMember> usable = node.cluster().members().stream()
                .filter(member -> !member.draining()
                        && !node.cluster().isDown(member)
                        && capacities.getOrDefault(member.node(), 1) > 0)
                .toList();
        Optional<ClusterMember> current = usable.stream()
                .filter(member -> assigned.equals(Optional.of(member.node().name())))
                .findFirst();
        boolean needsWorker = pipeline.deployment().goal() == Deployment.Goal.RUNNING;
        usable.stream()
                .filter(member -> member.isAlive()
                        && capacities.containsKey(member.node())
                        && (!needsWorker || free.getOrDefault(member.node(), 0) > 0))
                .max(Comparator.comparing(atHome::test).thenComparing(member -> free.getOrDefault(member.node(), 0)))
                .filter(best -> current.isEmpty() || (needsWorker && !atHome.test(current.get()) && atHome.test(best)))
                .ifPresent(best -> {
                    state.update(txn -> {
                        if (row.get(txn).equals(assigned)) {
                            row.put(txn, best.node().name());
                        }
                    });
                    free.merge(best.node(), -1, Integer::sum);
                    LOG.info("Assigned pipeline {} to {}", pipeline.name(), best.node());
                });
    }
}
