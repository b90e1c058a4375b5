package meridian.spaces;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.store.shard.GroupReport;

/**
 * Spreads the replicas and leaders of shards. A change must reduce the difference between two nodes by a margin, so the result does not
 * oscillate. Replicas stay in their region.
 *
 * @param overheadBytes what an empty replica counts
 */
record Balancer(Placer placer, SpaceHealth health, long overheadBytes, int replicasMax) {
    /** Differences below this fraction of a node's load are left alone. */
    private static final int TOLERANCE = 20;

    /** @param voting the current voters of the groups that have a leader */
    Catalogue spreadReplicas(Catalogue catalogue, Map<Integer, Set<NodeId>> voting) {
        List<Group> groups = catalogue.assigned().stream()
                .filter(group -> !group.isSplitting())
                .toList();
        Map<Integer, Long> weights = new HashMap<>();
        Map<NodeId, Long> loads = new HashMap<>();
        // A node's load is unknown while one of its shards has not counted its keys.
        Set<NodeId> busy = placer.receiving(catalogue, voting);
        for (Group group : groups) {
            OptionalLong size = health.size(group.number());
            weights.put(group.number(), overheadBytes + size.orElse(0));
            group.voters().forEach(node -> loads.merge(node, overheadBytes + size.orElse(0), Long::sum));
            busy.addAll(size.isEmpty() ? group.voters() : Set.of());
        }
        Comparator<Site> byLoad = Comparator.<Site>comparingLong(site -> loads.getOrDefault(site.node(), 0L))
                .thenComparing(Site::node);
        List<Site> sites = placer.sites().stream()
                .filter(site -> placer.alive().contains(site.node()))
                .sorted(byLoad)
                .toList();
        List<Group> movable = groups.stream()
                .filter(group -> catalogue.isSettled(group)
                        && group.voters().equals(voting.get(group.number()))
                        && placer.alive().containsAll(group.voters()))
                .sorted(Comparator.comparingLong(group -> -weights.getOrDefault(group.number(), 0L)))
                .collect(Collectors.toCollection(ArrayList::new));
        Catalogue next = catalogue;
        for (Site to : sites) {
            for (Site from : sites.reversed()) {
                if (busy.contains(to.node())
                        || busy.contains(from.node())
                        || !from.region().equals(to.region())) {
                    continue;
                }
                long load = loads.getOrDefault(from.node(), 0L);
                long difference = load - loads.getOrDefault(to.node(), 0L);
                Optional<Group> moved = movable.stream()
                        .filter(group -> isWorthMoving(weights.getOrDefault(group.number(), 0L), load, difference))
                        .flatMap(group -> move(catalogue, group, from.node(), to.node()).stream())
                        .findFirst();
                if (moved.isPresent()) {
                    next = next.with(moved.get());
                    movable.removeIf(group -> group.number() == moved.get().number());
                    busy.addAll(List.of(from.node(), to.node()));
                }
            }
        }
        return next;
    }

    private static boolean isWorthMoving(long weight, long load, long difference) {
        return difference > weight + Math.max(weight / 4, load / TOLERANCE);
    }

    private Optional<Group> move(Catalogue catalogue, Group group, NodeId from, NodeId to) {
        Set<NodeId> voters = new TreeSet<>(group.voters());
        boolean allowed = voters.remove(from)
                && voters.add(to)
                && placer.keeps(catalogue.spaceOf(group).placement(group.home()), voters)
                && catalogue.replicasOn(to) < replicasMax;
        return allowed ? Optional.of(group.withVoters(voters)) : Optional.empty();
    }

    Catalogue spreadLeaders(Catalogue catalogue) {
        Map<NodeId, Integer> led = new HashMap<>();
        Map<Group, NodeId> leaders = new LinkedHashMap<>();
        for (Group group : catalogue.assigned()) {
            List<NodeId> eligible = eligible(catalogue, group);
            Stream.of(
                            group.nodes().leader().stream(),
                            health.leader(group.number()).map(GroupReport::node).stream(),
                            eligible.stream())
                    .flatMap(nodes -> nodes)
                    .filter(eligible::contains)
                    .findFirst()
                    .ifPresent(leader -> {
                        leaders.put(group, leader);
                        led.merge(leader, 1, Integer::sum);
                    });
        }
        Catalogue next = catalogue;
        for (Map.Entry<Group, NodeId> entry : leaders.entrySet()) {
            Group group = entry.getKey();
            NodeId leader = entry.getValue();
            NodeId least = Collections.min(
                    eligible(catalogue, group), Comparator.comparingInt(node -> led.getOrDefault(node, 0)));
            if (led.getOrDefault(leader, 0) - led.getOrDefault(least, 0) > 1) {
                led.merge(leader, -1, Integer::sum);
                led.merge(least, 1, Integer::sum);
                leader = least;
            }
            if (!group.nodes().leader().equals(Optional.of(leader))) {
                next = next.with(group.with(
                        new Group.Assignment(group.voters(), group.nodes().leaving(), Optional.of(leader))));
            }
        }
        return next;
    }

    private List<NodeId> eligible(Catalogue catalogue, Group group) {
        return group.isSplitting() || !group.founders().isEmpty()
                ? List.of()
                : group.voters().stream()
                        .filter(node -> placer.alive().contains(node)
                                && catalogue.region(node).equals(group.home()))
                        .toList();
    }
}
