package meridian.spaces.placement;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.spaces.SpacesConfig;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.health.SpaceHealth;
import meridian.store.shard.GroupReport;

/**
 * Spreads the replicas and leaders of shards by their size and load, and moves replicas away from a disk that is nearly full. A change must
 * reduce the difference between two nodes by a margin, so the result does not oscillate. Replicas stay in their region.
 */
record Balancer(Placer placer, SpaceHealth health, ShardLoads loads, SpacesConfig config) {
    /** Differences below this fraction of a node's weight are left alone. */
    private static final int TOLERANCE = 20;

    /** An empty replica weighs this fraction of the split size. */
    private static final int OVERHEAD = 128;

    /** Each level of load weighs this fraction of the split size. */
    private static final int LEVEL = 16;

    private long bytes(Group group) {
        return health.size(group.number()).orElse(0);
    }

    private long weight(Group group) {
        return config.splitSize() / OVERHEAD + bytes(group) + loads.level(group) * (config.splitSize() / LEVEL);
    }

    /**
     * @param voting the current voters of the groups that have a leader
     * @param examined the numbers of the groups that may be changed
     */
    Catalogue spreadReplicas(Catalogue catalogue, Map<Integer, Set<NodeId>> voting, Set<Integer> examined) {
        Map<NodeId, Long> weights = new HashMap<>();
        Set<NodeId> busy = placer.receiving(catalogue, voting);
        for (Group group : catalogue.assigned()) {
            if (!group.isRetiring()) {
                long weight = weight(group);
                group.voters().forEach(node -> weights.merge(node, weight, Long::sum));
                // A node's weight is unknown while one of its shards has not counted its keys.
                busy.addAll(health.size(group.number()).isEmpty() ? group.voters() : Set.of());
            }
        }
        List<Site> sites = placer.sites().stream()
                .filter(site -> placer.alive().contains(site.node()))
                .sorted(Comparator.<Site, Boolean>comparing(
                                site -> health.disk(site.node()).isNearlyFull())
                        .thenComparingLong(site -> weights.getOrDefault(site.node(), 0L))
                        .thenComparing(Site::node))
                .toList();
        Map<NodeId, List<Group>> movable = movable(catalogue, voting, examined);
        Map<NodeId, Integer> replicas = catalogue.replicasByNode();
        Map<Integer, Group> moved = new TreeMap<>();
        for (Site to : sites) {
            for (Site from : sites.reversed()) {
                if (busy.contains(to.node())
                        || busy.contains(from.node())
                        || !from.region().equals(to.region())
                        || replicas.getOrDefault(to.node(), 0) >= config.replicasMax()) {
                    continue;
                }
                movable.getOrDefault(from.node(), List.of()).stream()
                        .filter(group -> !moved.containsKey(group.number())
                                && isWorthMoving(group, from.node(), to.node(), weights))
                        .flatMap(group -> move(catalogue, group, from.node(), to.node()).stream())
                        .findFirst()
                        .ifPresent(group -> {
                            moved.put(group.number(), group);
                            busy.addAll(List.of(from.node(), to.node()));
                        });
            }
        }
        return catalogue.with(moved.values());
    }

    /** Returns the shards that can leave each node, the heaviest first. */
    private Map<NodeId, List<Group>> movable(
            Catalogue catalogue, Map<Integer, Set<NodeId>> voting, Set<Integer> examined) {
        Map<NodeId, List<Group>> movable = new HashMap<>();
        catalogue.assigned().stream()
                .filter(group -> examined.contains(group.number())
                        && catalogue.isSettled(group)
                        && group.voters().equals(voting.get(group.number()))
                        && placer.alive().containsAll(group.voters()))
                .sorted(Comparator.comparingLong(this::weight).reversed())
                .forEach(group -> group.voters()
                        .forEach(node -> movable.computeIfAbsent(node, _ -> new ArrayList<>())
                                .add(group)));
        return movable;
    }

    private boolean isWorthMoving(Group group, NodeId from, NodeId to, Map<NodeId, Long> weights) {
        long weight = weight(group);
        long source = weights.getOrDefault(from, 0L);
        boolean evensOut = source - weights.getOrDefault(to, 0L) > weight + Math.max(weight / 4, source / TOLERANCE);
        return (evensOut || health.disk(from).isNearlyFull()) && health.disk(to).hasRoomFor(bytes(group));
    }

    private Optional<Group> move(Catalogue catalogue, Group group, NodeId from, NodeId to) {
        Set<NodeId> voters = new TreeSet<>(group.voters());
        boolean allowed = voters.remove(from)
                && voters.add(to)
                && placer.keeps(catalogue.spaceOf(group).placement(group), voters);
        return allowed ? Optional.of(group.withVoters(voters)) : Optional.empty();
    }

    Catalogue spreadLeaders(Catalogue catalogue, Set<Integer> examined) {
        Map<NodeId, Integer> led = new HashMap<>();
        Map<Group, NodeId> leaders = new LinkedHashMap<>();
        for (Group group : catalogue.assigned()) {
            boolean changes = examined.contains(group.number());
            Optional<NodeId> leader = changes
                    ? currentLeader(group, eligible(catalogue, group))
                    : group.nodes().leader();
            leader.ifPresent(node -> led.merge(node, leaderWeight(group), Integer::sum));
            leader.filter(_ -> changes).ifPresent(node -> leaders.put(group, node));
        }
        List<Group> changed = new ArrayList<>();
        leaders.forEach((group, current) -> {
            NodeId least = Collections.min(
                    eligible(catalogue, group), Comparator.comparingInt(node -> led.getOrDefault(node, 0)));
            int weight = leaderWeight(group);
            NodeId leader = led.getOrDefault(current, 0) - led.getOrDefault(least, 0) > weight ? least : current;
            led.merge(current, -weight, Integer::sum);
            led.merge(leader, weight, Integer::sum);
            if (!group.nodes().leader().equals(Optional.of(leader))) {
                changed.add(group.with(
                        new Group.Assignment(group.voters(), group.nodes().leaving(), Optional.of(leader))));
            }
        });
        return catalogue.with(changed);
    }

    private int leaderWeight(Group group) {
        return 1 + loads.level(group);
    }

    private Optional<NodeId> currentLeader(Group group, List<NodeId> eligible) {
        return group.nodes()
                .leader()
                .filter(eligible::contains)
                .or(() -> health.leader(group.number()).map(GroupReport::node).filter(eligible::contains))
                .or(() -> eligible.stream().findFirst());
    }

    private List<NodeId> eligible(Catalogue catalogue, Group group) {
        return group.isRetiring() || !group.founders().isEmpty()
                ? List.of()
                : group.voters().stream()
                        .filter(node -> placer.alive().contains(node)
                                && catalogue.region(node).equals(group.home()))
                        .toList();
    }
}
