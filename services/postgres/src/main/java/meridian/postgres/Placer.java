package meridian.postgres;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.cluster.Residency;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.Spec;
import meridian.server.Refusal;

/**
 * Chooses the nodes of a database, by the rules for the voters of a space.
 *
 * @param capable the responding nodes that have its version of PostgreSQL
 */
record Placer(Cluster cluster, List<Database> all, Set<NodeId> capable, Residency residency) {
    /** Round trips vary, so smaller differences must not decide. */
    private static final Duration DISTANCE_STEP = Duration.ofMillis(10);

    /** In order of preference: a replica moves only if it has to. */
    List<Site> candidates(Spec spec, List<String> current, Predicate<NodeId> excluded) {
        Set<NodeId> home = cluster.nodes(member -> member.site().region().equals(spec.home()));
        return cluster.members().stream()
                .filter(member -> !member.draining()
                        && !excluded.test(member.node())
                        && !member.site().region().isEmpty())
                .filter(member -> current.contains(member.node().name()) || capable.contains(member.node()))
                .map(ClusterMember::site)
                .sorted(Comparator.comparing(
                        Site::node,
                        Comparator.<NodeId, Boolean>comparing(node -> !current.contains(node.name()))
                                .thenComparingLong(node -> home.stream()
                                        .flatMap(each -> cluster.roundTrip(each, node).stream())
                                        .mapToLong(time -> time.dividedBy(DISTANCE_STEP))
                                        .min()
                                        .orElse(Long.MAX_VALUE))
                                .thenComparingLong(node -> all.stream()
                                        .filter(each -> each.nodes().contains(node.name()))
                                        .count())
                                .thenComparingLong(node -> all.stream()
                                        .filter(each -> each.topology().isPrimaryOn(node.name()))
                                        .count())))
                .toList();
    }

    /** Empty if the nodes do not meet the survival goal. */
    Optional<List<String>> place(Spec spec, List<String> current, Predicate<NodeId> excluded) {
        List<Site> voters = spec.placement().within(residency).voters(candidates(spec, current, excluded));
        // With two replicas, the failure of either would stop commits.
        boolean staysAlone = spec.survival() == Survival.NODE
                && (current.size() <= 1
                        || !cluster.nodes(member ->
                                        current.contains(member.node().name()) && !residency.allows(member.site()))
                                .isEmpty())
                && !voters.isEmpty();
        return Optional.of(voters)
                .filter(spec.placement().within(residency)::isMetBy)
                .or(() -> staysAlone ? Optional.of(voters.subList(0, 1)) : Optional.empty())
                .map(sites -> sites.stream().map(site -> site.node().name()).toList())
                .map(nodes -> Set.copyOf(nodes).equals(Set.copyOf(current)) ? current : nodes);
    }

    /** As above, for a user who names a home. */
    List<String> require(Spec spec, List<String> current) {
        List<String> others = cluster.nodes(member -> !capable.contains(member.node())).stream()
                .map(NodeId::name)
                .toList();
        spec.placement()
                .within(residency)
                .lack(candidates(spec, current, _ -> false))
                .ifPresent(lack -> {
                    throw new Refusal(
                            REFUSED,
                            "Cannot place the database: " + lack + "."
                                    + (others.isEmpty()
                                            ? ""
                                            : " Down, or without this version of PostgreSQL: " + Formats.list(others)
                                                    + "."));
                });
        return place(spec, current, _ -> false).orElseThrow();
    }
}
