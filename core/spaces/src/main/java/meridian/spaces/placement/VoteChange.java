package meridian.spaces.placement;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.base.NodeId;

/** One step from a group's voters to the wanted ones. Votes are added before any is taken away. */
public sealed interface VoteChange {
    record Promote(NodeId node) implements VoteChange {}

    /** The leader hands its leadership over instead. */
    record Demote(NodeId node) implements VoteChange {}

    /**
     * Returns the next step, if one is possible now. A working voter keeps its vote until all wanted ones work. Those that do not work
     * lose theirs first.
     *
     * @param ready the members that respond and have caught up
     */
    static Optional<VoteChange> next(Set<NodeId> voting, Set<NodeId> wanted, Set<NodeId> ready, NodeId leader) {
        List<NodeId> missing =
                wanted.stream().filter(node -> !voting.contains(node)).sorted().toList();
        if (!missing.isEmpty()) {
            // A partial promotion could be worse than none.
            return ready.containsAll(missing) ? Optional.of(new Promote(missing.getFirst())) : Optional.empty();
        }
        return voting.stream()
                .filter(node -> !wanted.isEmpty()
                        && !wanted.contains(node)
                        && (!ready.contains(node) || ready.containsAll(wanted)))
                .min(Comparator.<NodeId, Boolean>comparing(ready::contains)
                        .thenComparing(node -> !node.equals(leader))
                        .thenComparing(Comparator.naturalOrder()))
                .map(Demote::new);
    }
}
