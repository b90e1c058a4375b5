package meridian.spaces;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.Site;

/**
 * Decides which nodes are to vote in each Raft space, on the leader of the system group. It only changes the catalogue; each
 * group's {@link Reconciler} follows. A vote moves only if its node is unavailable or the placement rules require it.
 *
 * @param sites of the members that are not draining
 * @param lost those that a majority has not reached for {@code spaces.replace-after}
 * @param distance from a region to a node
 */
record Placer(List<Site> sites, Set<NodeId> alive, Set<NodeId> lost, BiFunction<String, NodeId, Duration> distance) {
    /** Round trips vary, so smaller differences must not decide. */
    private static final Duration DISTANCE_STEP = Duration.ofMillis(10);

    /** @param groups the current voters, by the numbers of the groups that have a leader; others could not follow */
    Catalogue place(Catalogue catalogue, Map<Integer, Set<NodeId>> groups) {
        Map<NodeId, Integer> votes = new HashMap<>();
        catalogue.voters().values().forEach(nodes -> nodes.forEach(node -> votes.merge(node, 1, Integer::sum)));
        Catalogue next = catalogue;
        for (Space space : catalogue.spaces()) {
            Set<NodeId> voting = groups.get(space.number());
            Set<NodeId> before = catalogue.votersOf(space.number());
            Set<NodeId> after = voting == null ? before : voters(space, before, voting, votes);
            if (!after.equals(before)) {
                before.forEach(node -> votes.merge(node, -1, Integer::sum));
                after.forEach(node -> votes.merge(node, 1, Integer::sum));
                next = next.withVoters(space.number(), after);
            }
        }
        return next;
    }

    private Set<NodeId> voters(Space space, Set<NodeId> wanted, Set<NodeId> voting, Map<NodeId, Integer> votes) {
        VoterPlacement placement = new VoterPlacement(space.home(), space.survival());
        List<Site> candidates = sites.stream()
                .filter(site -> voting.contains(site.node()) || alive.contains(site.node()))
                .sorted(Comparator.comparing(
                        Site::node,
                        Comparator.<NodeId, Boolean>comparing(lost::contains)
                                .thenComparing(node -> !wanted.contains(node))
                                .thenComparing(node -> !voting.contains(node))
                                .thenComparingLong(node ->
                                        distance.apply(space.home(), node).dividedBy(DISTANCE_STEP))
                                .thenComparingInt(node -> votes.getOrDefault(node, 0))
                                .thenComparing(Comparator.naturalOrder())))
                .toList();
        List<Site> best = placement.voters(
                candidates.stream().filter(site -> !lost.contains(site.node())).toList());
        if (placement.isMetBy(best)) {
            return nodes(best.stream());
        }
        // A lost voter without a replacement keeps its vote, since it may return. The others keep theirs too.
        Set<NodeId> partial = nodes(placement.voters(candidates).stream());
        Set<NodeId> kept = nodes(candidates.stream().filter(site -> voting.contains(site.node())));
        return kept.stream().allMatch(node -> partial.contains(node) || lost.contains(node)) ? partial : kept;
    }

    private static Set<NodeId> nodes(Stream<Site> sites) {
        return sites.map(Site::node).collect(Collectors.toCollection(TreeSet::new));
    }
}
