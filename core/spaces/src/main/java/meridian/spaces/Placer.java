package meridian.spaces;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.cluster.VoterPlacement;

/**
 * Decides which nodes are to vote in each Raft group, on the leader of the system group. It only changes the catalogue; each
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
        catalogue
                .groups()
                .values()
                .forEach(group -> group.voters().forEach(node -> votes.merge(node, 1, Integer::sum)));
        Set<NodeId> receiving = receiving(catalogue, groups);
        Catalogue next = catalogue;
        for (Group group : catalogue.groups().values()) {
            Set<NodeId> voting = groups.get(group.number());
            // The children of a split start from the parent's replicas, so those stay.
            if (voting == null || group.isSplitting()) {
                continue;
            }
            Space space = catalogue.spaceOf(group);
            Set<NodeId> before = group.voters();
            Set<NodeId> after = voters(space.placement(group.home()), before, voting, votes);
            List<NodeId> copies = after.stream()
                    .filter(node -> !space.isEverywhere() && !before.contains(node) && !voting.contains(node))
                    .toList();
            if (!after.equals(before) && Collections.disjoint(receiving, copies)) {
                receiving.addAll(copies);
                before.forEach(node -> votes.merge(node, -1, Integer::sum));
                after.forEach(node -> votes.merge(node, 1, Integer::sum));
                next = next.withVoters(group.number(), after);
            }
        }
        return next;
    }

    /** Returns the nodes to which a replica is being copied. Each receives one at a time. */
    Set<NodeId> receiving(Catalogue catalogue, Map<Integer, Set<NodeId>> groups) {
        return catalogue.assigned().stream()
                .filter(group -> alive.containsAll(group.voters()))
                .flatMap(group -> group.voters().stream()
                        .filter(node -> !groups.getOrDefault(group.number(), group.voters())
                                .contains(node)))
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Returns whether these voters meet the rules, so that none of them would be moved. */
    boolean keeps(VoterPlacement placement, Set<NodeId> voters) {
        return placement.isMetBy(sites.stream()
                        .filter(site -> voters.contains(site.node()))
                        .toList())
                && voters(placement, voters, voters, Map.of()).equals(voters);
    }

    private Set<NodeId> voters(
            VoterPlacement placement, Set<NodeId> wanted, Set<NodeId> voting, Map<NodeId, Integer> votes) {
        List<Site> candidates = sites.stream()
                .filter(site -> voting.contains(site.node()) || alive.contains(site.node()))
                .sorted(Comparator.comparing(
                        Site::node,
                        Comparator.<NodeId, Boolean>comparing(lost::contains)
                                .thenComparing(node -> !wanted.contains(node))
                                .thenComparing(node -> !voting.contains(node))
                                .thenComparingLong(node ->
                                        distance.apply(placement.home(), node).toNanos() / DISTANCE_STEP.toNanos())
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
