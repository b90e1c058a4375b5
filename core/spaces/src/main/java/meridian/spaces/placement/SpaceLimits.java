package meridian.spaces.placement;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.component.Problem;
import meridian.spaces.SpacesConfig;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.health.SpaceHealth;
import meridian.store.apply.StateCounters;

/** The limits on spaces, groups and members. {@code doctor} names each of them before it is reached. */
public record SpaceLimits(SpacesConfig config, Catalogue catalogue) {
    static final int GROUPS_MAX = 10_000;

    /** Returns the limit that the cluster would exceed with more groups on these nodes. */
    Optional<String> exceeded(int more, Collection<NodeId> nodes) {
        Map<NodeId, Integer> replicas = catalogue.replicasByNode();
        return catalogue.groups().size() + more > GROUPS_MAX
                ? Optional.of("a cluster has at most " + GROUPS_MAX + " groups")
                : nodes.stream()
                        .filter(node -> replicas.getOrDefault(node, 0) + more > config.replicasMax())
                        .findFirst()
                        .map(node ->
                                node + " would exceed spaces.replicas-max (" + config.replicasMax() + "): add nodes");
    }

    public List<Problem> problems(SpaceHealth health) {
        int replicas = catalogue.replicasByNode().values().stream()
                .mapToInt(Integer::intValue)
                .max()
                .orElse(0);
        return Stream.of(
                        blockedSplit(health),
                        Problem.nearLimit(
                                "A node",
                                replicas,
                                config.replicasMax(),
                                "replicas",
                                "Its shards stop splitting at the limit. Add nodes, or raise spaces.replicas-max or spaces.split-size."),
                        Problem.nearLimit(
                                "The cluster",
                                catalogue.groups().size(),
                                GROUPS_MAX,
                                "groups",
                                "Shards stop splitting at the limit. Raise spaces.split-size."),
                        Problem.nearLimit(
                                "The cluster",
                                catalogue.spaces().size(),
                                config.max(),
                                "spaces",
                                "No space can be created at the limit. Raise spaces.max."),
                        Problem.nearLimit(
                                "The cluster",
                                catalogue.sites().size(),
                                StateCounters.PLACES_MAX,
                                "nodes",
                                "No further member can be added beyond the limit. Use larger machines."))
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<Problem> blockedSplit(SpaceHealth health) {
        Set<NodeId> nodes = catalogue.assigned().stream()
                .filter(group -> health.size(group.number()).orElse(0) > config.splitSize()
                        && !group.isRetiring()
                        && catalogue.spaceOf(group).replication().sharded())
                .flatMap(group -> group.voters().stream())
                .collect(Collectors.toCollection(TreeSet::new));
        return Optional.of(nodes)
                .filter(some -> !some.isEmpty())
                .flatMap(some -> exceeded(1, some))
                .map(reason -> Problem.warning(
                                "A shard has outgrown spaces.split-size, and cannot be split",
                                "It keeps growing, because " + reason + ".")
                        .with("meridian space show NAME", "shows the sizes"));
    }
}
