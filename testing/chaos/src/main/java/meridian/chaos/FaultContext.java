package meridian.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.base.NodeId;
import meridian.chaos.fault.Outage;
import meridian.chaos.host.IsolatedHost;
import meridian.chaos.load.Endpoint;
import meridian.chaos.load.Workload;
import meridian.testkit.SeededRandomness;

/** The context of a fault. */
public record FaultContext(ProcessCluster cluster, List<Workload> workloads, SeededRandomness randomness) {
    private static final Duration HOLD_MIN = Duration.ofMillis(500);
    private static final Duration HOLD_MAX = Duration.ofMillis(2500);

    public List<NodeProcess> nodes() {
        return cluster.nodes();
    }

    public NodeProcess leader() {
        return cluster.awaitLeader(nodes());
    }

    public NodeProcess follower() {
        return randomness.pick(cluster.others(leader()));
    }

    /** The node's host. Throws unless the nodes have their own hosts. */
    public IsolatedHost host(NodeProcess node) {
        return cluster.host(node);
    }

    public NodeProcess any() {
        return randomness.pick(nodes());
    }

    /** Returns a node that is in the middle of a workload's work, or any node. */
    public NodeProcess awaitBusyNode() {
        for (Workload workload : workloads) {
            Optional<NodeId> busy = workload.awaitBusyNode().map(Endpoint::node);
            if (busy.isPresent()) {
                return nodes().stream()
                        .filter(node -> node.id().equals(busy.get()))
                        .findFirst()
                        .orElseThrow();
            }
        }
        return any();
    }

    /** How many nodes may fail without losing the quorum. */
    public int minority() {
        return (nodes().size() - 1) / 2;
    }

    public List<NodeProcess> without(List<NodeProcess> some) {
        List<NodeProcess> rest = new ArrayList<>(nodes());
        rest.removeAll(some);
        return List.copyOf(rest);
    }

    /** How long a fault lasts once the cluster copes with it. */
    public Duration hold() {
        return randomness.between(HOLD_MIN, HOLD_MAX);
    }

    /** Returns a description once a write succeeds on one of these. */
    public String awaitWrite(List<NodeProcess> among) {
        return "a write succeeded after " + Outage.measure(among).toMillis() + " ms";
    }

    /** As above, and then waits for the workloads' own failovers. These nodes must reach each other. */
    public String awaitFailover(List<NodeProcess> majority) {
        String outage = awaitWrite(majority);
        workloads.forEach(
                workload -> workload.awaitFailover(majority.getFirst().place().endpoint()));
        return outage;
    }

    /** Asks the store and the workloads' services to let this node lead. In a cluster with faults they may refuse. */
    public void requestLeaders(NodeProcess next) {
        cluster.leader(nodes()).ifPresent(leader -> {
            try (Operator operator = new Operator(leader)) {
                operator.moveLeader(next.id());
            }
        });
        workloads.forEach(workload -> workload.requestLeader(next.place().endpoint()));
    }

    /** Starts reads that are in flight to a node when a fault hits it. */
    public List<Thread> race(NodeProcess node, String why) {
        return workloads.stream()
                .flatMap(workload -> workload.race(node.place().endpoint(), why).stream())
                .toList();
    }
}
