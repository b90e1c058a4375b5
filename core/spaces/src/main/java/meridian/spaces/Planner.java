package meridian.spaces;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.raft.Member;
import meridian.store.shard.GroupReport;

/** Decides the next catalogue from the replicas' reports, on the leader of the system group. Used by one thread at a time. */
final class Planner {
    /** A parent outlives the start of its children, so that a write that is under way to it still gets a definite response. */
    private static final Duration RETIREMENT_DELAY = Duration.ofSeconds(2);

    /** Small spaces split early, so that they use all nodes. */
    private static final int EARLY_SPLIT = 16;

    /** An empty replica counts as this fraction of the split size. */
    private static final int OVERHEAD = 128;

    private final SpacesConfig config;
    private final Ticker ticker;
    private final Map<Integer, Long> obsoleteSince = new HashMap<>();

    Planner(SpacesConfig config, Ticker ticker) {
        this.config = config;
        this.ticker = ticker;
    }

    /** @param everywhere the current voters of the groups that all nodes have, if they have a leader */
    Catalogue plan(Placer placer, SpaceHealth health, Map<Integer, Set<NodeId>> everywhere) {
        Catalogue catalogue = health.catalogue();
        Map<Integer, Set<NodeId>> voting = new HashMap<>(everywhere);
        for (Group group : health.catalogue().assigned()) {
            Optional<GroupReport> leader = health.leader(group.number());
            leader.ifPresent(report -> voting.put(group.number(), Member.voters(report.members())));
            Group next = leader.map(report -> progress(group, report, health)).orElse(group);
            catalogue = next.equals(group) ? catalogue : catalogue.with(next);
        }
        obsoleteSince.keySet().retainAll(catalogue.groups().keySet());
        catalogue = catalogue.without(group -> isObsolete(group, health)
                && ticker.since(obsoleteSince.computeIfAbsent(group.number(), _ -> ticker.nanos()))
                                .compareTo(RETIREMENT_DELAY)
                        >= 0);
        for (Space space : health.catalogue().spaces()) {
            catalogue = space.replication().sharded() && space.quotaBytes() > 0
                    ? catalogue.with(checkQuota(space, health))
                    : catalogue;
        }
        Balancer balancer = new Balancer(placer, health, config.splitSize() / OVERHEAD, config.replicasMax());
        return balancer.spreadLeaders(balancer.spreadReplicas(placer.place(catalogue, voting), voting));
    }

    /** Records that a group has started, and that its former voters have left it. */
    private static Group progress(Group group, GroupReport leader, SpaceHealth health) {
        List<NodeId> members = leader.members().stream().map(Member::node).toList();
        Group next = members.size() == group.voters().size()
                        && Member.voters(leader.members()).equals(group.voters())
                ? group.with(new Group.Assignment(
                        group.voters(), Set.of(), group.nodes().leader()))
                : group;
        return leader.members().stream()
                        .allMatch(member ->
                                member.learner() || health.isReady(group.number(), member, leader.committed()))
                ? next.started()
                : next;
    }

    /** Returns whether the parent of a split can be retired. A sealed group gets no new decision, so any replica's report suffices. */
    private static boolean isObsolete(Group group, SpaceHealth health) {
        return group.isSplitting()
                && group.children().stream()
                        .allMatch(child -> health.catalogue()
                                .group(child)
                                .orElseThrow()
                                .founders()
                                .isEmpty())
                && health.reports(group.number()).anyMatch(report -> report.sealed() && report.transactions() == 0);
    }

    private static Space checkQuota(Space space, SpaceHealth health) {
        List<OptionalLong> sizes = health.serving(space).stream()
                .map(group -> health.size(group.number()))
                .toList();
        boolean full = sizes.stream().mapToLong(size -> size.orElse(0)).sum() >= space.quotaBytes()
                || (space.replication().full() && sizes.stream().anyMatch(OptionalLong::isEmpty));
        return space.with(new Replication(space.replication().copies(), true, full, space.hasReadLeases()));
    }

    /** Returns the shards that should be split, the largest first. */
    List<Group> oversized(SpaceHealth health) {
        Catalogue catalogue = health.catalogue();
        return catalogue.spaces().stream()
                .filter(space -> space.replication().sharded())
                .flatMap(space -> {
                    List<Group> shards = catalogue.groupsOf(space).stream()
                            .filter(group -> !group.isSplitting())
                            .toList();
                    // More shards than that would not spread the load any further.
                    long limit = shards.size() < catalogue.sites().size()
                            ? config.splitSize() / EARLY_SPLIT
                            : config.splitSize();
                    return shards.stream()
                            .filter(group -> health.size(group.number()).orElse(0) > limit);
                })
                .sorted(Comparator.comparingLong(
                        group -> -health.size(group.number()).orElse(0)))
                .toList();
    }
}
