package meridian.flow;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.IntSupplier;
import meridian.base.NodeId;
import meridian.cluster.JsonRow;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assigns pipelines to nodes, and starts scheduled runs. It runs on the leader. */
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
                    .filter(due -> due <= node.environment().clock().unixMillis())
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
        HostChooser chooser = new HostChooser(
                node.cluster().members().stream()
                        .filter(member -> !node.cluster().isDown(member))
                        .toList(),
                capacities);
        active.forEach(each -> state.host(each.name()).get().map(NodeId::new).ifPresent(chooser::occupy));
        active.forEach(each -> place(each, chooser));
    }

    Map<NodeId, Integer> capacities() throws InterruptedException, ExecutionException {
        return capacity.callAll(true, TIMEOUT).get();
    }

    private void place(FlowState.Deployed pipeline, HostChooser chooser) {
        JsonRow<String> row = state.host(pipeline.name());
        Optional<String> assigned = row.get();
        boolean needsWorker = pipeline.deployment().goal() == Deployment.Goal.RUNNING;
        chooser.move(
                        assigned.map(NodeId::new),
                        pipeline.version().home(),
                        node.residencies().of(PipelineKind.KIND.id(pipeline.name())),
                        needsWorker)
                .ifPresent(host -> {
                    state.update(txn -> {
                        if (row.get(txn).equals(assigned)) {
                            row.put(txn, host.name());
                        }
                    });
                    LOG.info("Assigned pipeline {} to {}", pipeline.name(), host);
                });
    }
}
