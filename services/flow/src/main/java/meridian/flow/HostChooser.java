package meridian.flow;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Residency;

/** Chooses the nodes of pipelines during one run of the {@link Scheduler}. */
final class HostChooser {
    private final List<ClusterMember> usable;
    private final Map<NodeId, Integer> free;

    /**
     * @param members those that are not down
     * @param capacities how many pipelines each node can run; a node that has not responded is missing
     */
    HostChooser(List<ClusterMember> members, Map<NodeId, Integer> capacities) {
        this.usable = members.stream()
                .filter(member -> !member.draining() && capacities.getOrDefault(member.node(), 1) > 0)
                .toList();
        this.free = new HashMap<>(capacities);
    }

    /** Counts a pipeline against the node's capacity. */
    void occupy(NodeId node) {
        free.computeIfPresent(node, (_, count) -> count - 1);
    }

    /**
     * Returns a pipeline's new node, or nothing if it stays. It moves when its node is lost or cannot run it, and back to its
     * home region when a node there can.
     */
    Optional<NodeId> move(Optional<NodeId> assigned, String home, Residency residency, boolean needsWorker) {
        List<ClusterMember> allowed = usable.stream()
                .filter(member -> residency.allows(member.site()))
                .toList();
        Predicate<ClusterMember> atHome = member -> member.site().region().equals(home);
        Optional<ClusterMember> current = allowed.stream()
                .filter(member -> assigned.equals(Optional.of(member.node())))
                .findFirst();
        Optional<NodeId> next = allowed.stream()
                .filter(member -> member.isAlive() && free.containsKey(member.node()))
                .filter(member -> !needsWorker || freeOn(member) > 0)
                .max(Comparator.comparing(atHome::test).thenComparingInt(this::freeOn))
                .filter(best -> current.isEmpty() || (needsWorker && !atHome.test(current.get()) && atHome.test(best)))
                .map(ClusterMember::node);
        next.ifPresent(this::occupy);
        return next;
    }

    private int freeOn(ClusterMember member) {
        return free.getOrDefault(member.node(), 0);
    }
}
