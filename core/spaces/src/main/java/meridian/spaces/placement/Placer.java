package meridian.spaces.placement;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.cluster.VoterPlacement;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Space;
import meridian.spaces.health.SpaceHealth;

/**
 * Decides which nodes are to vote in each Raft group, on the leader of the system group. It only changes the catalogue; each
 * group's {@code Reconciler} follows. A vote moves only if its node is unavailable or the placement rules require it.
 *
 * @param sites of the members that are not draining
 * @param lost those that a majority has not reached for {@code spaces.replace-after}
 * @param distance from a region to a node
 */
public record Placer(
        List<Site> sites, Set<NodeId> alive, Set<NodeId> lost, BiFunction<String, NodeId, Duration> distance) {
    /** Round trips vary, so smaller differences must not decide. */
    private static final Duration DISTANCE_STEP = Duration.ofMillis(10);

    /** A node that is receiving a replica counts as having so many more votes, so that others are preferred unless they have far more. */
    private static final int RECEIVING_VOTES = 4;

    /** A node that could vote in a group. The better one sorts first. */
    private record Candidate(
            Site site, boolean lost, boolean unwanted, boolean learner, boolean full, long distance, int votes) {
        static final Comparator<Candidate> ORDER = Comparator.comparing(Candidate::lost)
                .thenComparing(Candidate::unwanted)
                .thenComparing(Candidate::learner)
                .thenComparing(Candidate::full)
                .thenComparingLong(Candidate::distance)
                .thenComparingInt(Candidate::votes)
                .thenComparing(each -> each.site.node());
    }

    /**
     * @param groups the current voters, by the numbers of the groups that have a leader; others could not follow
     * @param examined the numbers of the groups that may be changed
     */
    Catalogue place(SpaceHealth health, Map<Integer, Set<NodeId>> groups, Set<Integer> examined) {
        Catalogue catalogue = health.catalogue();
        Map<NodeId, Integer> votes = new HashMap<>();
        catalogue
                .groups()
                .values()
                .forEach(group -> group.voters().forEach(node -> votes.merge(node, 1, Integer::sum)));
        Set<NodeId> receiving = receiving(catalogue, groups);
        List<Group> changed = new ArrayList<>();
        for (Group group : catalogue.groups().values()) {
            Set<NodeId> voting = groups.get(group.number());
            // Children start from their parents' replicas, so those stay.
            if (voting == null || group.isRetiring() || !examined.contains(group.number())) {
                continue;
            }
            Space space = catalogue.spaceOf(group);
            Set<NodeId> before = group.voters();
            long bytes = health.size(group.number()).orElse(0);
            Set<NodeId> after = voters(
                    space.placement(group),
                    before,
                    voting,
                    node -> health.disk(node).hasRoomFor(bytes),
                    node -> votes.getOrDefault(node, 0) + (receiving.contains(node) ? RECEIVING_VOTES : 0));
            List<NodeId> copies = after.stream()
                    .filter(node -> !space.isEverywhere() && !before.contains(node) && !voting.contains(node))
                    .toList();
            // Without an allowed node the group stays as it is.
            if (!after.isEmpty() && !after.equals(before) && Collections.disjoint(receiving, copies)) {
                receiving.addAll(copies);
                before.forEach(node -> votes.merge(node, -1, Integer::sum));
                after.forEach(node -> votes.merge(node, 1, Integer::sum));
                changed.add(group.withVoters(space, after));
            }
        }
        return catalogue.with(changed);
    }

    /** Returns the nodes to which a replica is being copied. Each receives one at a time. */
    Set<NodeId> receiving(Catalogue catalogue, Map<Integer, Set<NodeId>> groups) {
        return catalogue.assigned().stream()
                .filter(group ->
                        !group.voters().equals(groups.get(group.number())) && alive.containsAll(group.voters()))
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
                && voters(placement, voters, voters, _ -> true, _ -> 0).equals(voters);
    }

    private Set<NodeId> voters(
            VoterPlacement placement,
            Set<NodeId> wanted,
            Set<NodeId> voting,
            Predicate<NodeId> hasRoom,
            ToIntFunction<NodeId> votes) {
        List<Site> candidates = placement.residency().allowed(sites).stream()
                .filter(site -> voting.contains(site.node()) || alive.contains(site.node()))
                .map(site -> new Candidate(
                        site,
                        lost.contains(site.node()),
                        !wanted.contains(site.node()),
                        !voting.contains(site.node()),
                        !hasRoom.test(site.node()),
                        distance.apply(placement.home(), site.node()).toNanos() / DISTANCE_STEP.toNanos(),
                        votes.applyAsInt(site.node())))
                .sorted(Candidate.ORDER)
                .map(Candidate::site)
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
