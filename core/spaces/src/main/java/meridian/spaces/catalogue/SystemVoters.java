package meridian.spaces.catalogue;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.Placement;
import meridian.cluster.Site;

/**
 * Chooses the voters of the system group. Each further voter makes its writes and elections slower, so the other members are learners: they
 * have a replica and serve clients, and one of them replaces a voter that is lost.
 *
 * @param eligible the members, except those that the operator has added as learners and not promoted
 * @param leaving the members that are lost or draining
 */
public record SystemVoters(List<Site> eligible, Set<NodeId> alive, Set<NodeId> leaving) {
    public static final int MAX = 5;

    /** Returns the nodes that are to vote. A vote moves only if its node is leaving, or to reach a further region or zone. */
    public Set<NodeId> wanted(Set<NodeId> voting, NodeId leader, String home) {
        List<Site> candidates = eligible.stream()
                .filter(site ->
                        !leaving.contains(site.node()) && (voting.contains(site.node()) || alive.contains(site.node())))
                .sorted(Comparator.comparing(
                        Site::node,
                        Comparator.<NodeId, Boolean>comparing(node -> !voting.contains(node))
                                .thenComparing(node -> !alive.contains(node))
                                .thenComparing(node -> !node.equals(leader))
                                .thenComparing(Comparator.naturalOrder())))
                .toList();
        if (candidates.stream().anyMatch(site -> site.region().isEmpty())) {
            // A node announces its region shortly after its first start.
            return voting;
        }

        // A voter without a replacement keeps its vote, since it may return.
        return Stream.concat(
                        Placement.spread(required(candidates, voting, home), candidates, MAX).stream()
                                .map(Site::node),
                        voting.stream().sorted(Comparator.comparing(node -> !alive.contains(node))))
                .distinct()
                .limit(MAX)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The home region needs a voter. Of exactly two regions one has the majority, which is the home or else the larger one. */
    private static List<Site> required(List<Site> candidates, Set<NodeId> voting, String home) {
        Map<String, List<Site>> regions =
                candidates.stream().collect(Collectors.groupingBy(Site::region, TreeMap::new, Collectors.toList()));
        if (regions.size() != 2) {
            return Placement.spread(List.of(), regions.getOrDefault(home, List.of()), 1);
        }
        List<Site> larger = Collections.max(
                regions.values(),
                Comparator.<List<Site>>comparingInt(List::size)
                        .thenComparingLong(sites -> sites.stream()
                                .map(Site::node)
                                .filter(voting::contains)
                                .count()));
        return Placement.spread(List.of(), regions.getOrDefault(home, larger), MAX / 2 + 1);
    }
}
