package meridian.spaces.placement;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.raft.Member;
import meridian.spaces.SpacesConfig;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Replication;
import meridian.spaces.catalogue.Space;
import meridian.spaces.health.SpaceHealth;
import meridian.store.shard.GroupReport;

/** Decides the next catalogue from the replicas' reports, on the leader of the system group. Used by one thread at a time. */
public final class Planner {
    /** A parent outlives the start of its children, so that a write that is under way to it still gets a definite response. */
    private static final Duration RETIREMENT_DELAY = Duration.ofSeconds(2);

    /** Small spaces split early, so that they use all nodes. */
    private static final int EARLY_SPLIT = 16;

    /** A round places this many groups, and the next round the following ones. That bounds its time and the size of its change. */
    private static final int GROUPS_PER_ROUND = 256;

    private final SpacesConfig config;
    private final Ticker ticker;
    private final Map<Integer, Long> obsoleteSince = new HashMap<>();
    private final ShardLoads loads;
    private final Merger merger;
    private int lastExamined;

    public Planner(SpacesConfig config, Ticker ticker) {
        this.config = config;
        this.ticker = ticker;
        this.loads = new ShardLoads(config.splitRequests());
        this.merger = new Merger(config, ticker, loads);
    }

    /** @param everywhere the current voters of the groups that all nodes have, if they have a leader */
    public Catalogue plan(
            Placer placer, SpaceHealth health, Map<Integer, Set<NodeId>> everywhere, List<Member> members) {
        loads.update(health);
        Map<Integer, Set<NodeId>> voting = new HashMap<>(everywhere);
        health.leaders().forEach((number, leader) -> voting.put(number, Member.voters(leader.members())));
        Catalogue catalogue = retire(progress(health), health);
        for (Space space : health.catalogue().spaces()) {
            catalogue = space.replication().sharded() && space.quotaBytes() > 0
                    ? catalogue.with(checkQuota(space, health))
                    : catalogue;
        }
        catalogue = withAllowedHomes(catalogue);
        Set<Integer> examined = nextExamined(catalogue);
        catalogue = placer.place(health.with(catalogue), voting, examined);
        for (Merger.Pair pair : merger.pairs(health.with(catalogue))) {
            catalogue = Merger.step(catalogue, pair, health, members);
            // The balancer would move them apart again.
            pair.both().map(Group::number).forEach(examined::remove);
        }
        Balancer balancer = new Balancer(placer, health, loads, config);
        return balancer.spreadLeaders(balancer.spreadReplicas(catalogue, voting, examined), examined);
    }

    private static Catalogue withAllowedHomes(Catalogue catalogue) {
        return catalogue.with(catalogue.spaces().stream()
                .filter(space -> !space.restrictions().isEmpty() && !space.isEverywhere())
                .flatMap(space -> catalogue.groupsOf(space).stream()
                        .filter(group -> !space.residency(group.range()).allows(group.home()))
                        .map(group ->
                                group.withHome(space.residency(group.range()).home(space.home()))))
                .toList());
    }

    private Set<Integer> nextExamined(Catalogue catalogue) {
        SortedMap<Integer, Group> groups = catalogue.groups();
        List<Integer> numbers = Stream.concat(
                        groups.tailMap(lastExamined + 1).keySet().stream(),
                        groups.headMap(lastExamined + 1).keySet().stream())
                .limit(GROUPS_PER_ROUND)
                .toList();
        lastExamined = numbers.isEmpty() ? 0 : numbers.getLast();
        return new HashSet<>(numbers);
    }

    private Catalogue retire(Catalogue catalogue, SpaceHealth health) {
        obsoleteSince.keySet().retainAll(catalogue.groups().keySet());
        long now = ticker.nanos();
        return catalogue.without(group -> isObsolete(group, health)
                && now - obsoleteSince.computeIfAbsent(group.number(), _ -> now) >= RETIREMENT_DELAY.toNanos());
    }

    private static Catalogue progress(SpaceHealth health) {
        return health.catalogue()
                .with(health.catalogue().assigned().stream()
                        .filter(group -> !health.catalogue().isSettled(group))
                        .flatMap(group -> health
                                .leader(group.number())
                                .map(leader -> progress(group, leader, health))
                                .filter(next -> !next.equals(group))
                                .stream())
                        .limit(GROUPS_PER_ROUND)
                        .toList());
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

    /** Returns whether a parent can be retired. A sealed group gets no new decision, so any replica's report suffices. */
    private static boolean isObsolete(Group group, SpaceHealth health) {
        return group.isRetiring()
                && group.children().stream()
                        .allMatch(child -> health.catalogue()
                                .group(child)
                                .orElseThrow()
                                .founders()
                                .isEmpty())
                && health.catalogue().retiringWith(group).stream()
                        .allMatch(number -> health.reports(number)
                                .anyMatch(report -> report.sealed() && report.transactions() == 0));
    }

    private static Space checkQuota(Space space, SpaceHealth health) {
        List<OptionalLong> sizes = health.serving(space).stream()
                .map(group -> health.size(group.number()))
                .toList();
        boolean full = sizes.stream().mapToLong(size -> size.orElse(0)).sum() >= space.quotaBytes()
                || (space.replication().full() && sizes.stream().anyMatch(OptionalLong::isEmpty));
        return space.with(
                new Replication(space.replication().copies(), true, full, space.hasReadLeases(), space.restrictions()));
    }

    /** Returns the shards that should be split, the largest first. */
    public List<Group> oversized(SpaceHealth health) {
        Catalogue catalogue = health.catalogue();
        return catalogue.spaces().stream()
                .filter(space -> space.replication().sharded())
                .flatMap(space -> {
                    List<Group> shards = catalogue.groupsOf(space).stream()
                            .filter(group -> !group.isRetiring())
                            .toList();
                    // More shards than that would not spread the load any further.
                    long limit = shards.size() < catalogue.sites().size() && gainsFromShards(space)
                            ? config.splitSize() / EARLY_SPLIT
                            : config.splitSize();
                    return shards.stream()
                            .filter(group -> health.size(group.number()).orElse(0) > limit);
                })
                .sorted(Comparator.comparingLong(
                        group -> -health.size(group.number()).orElse(0)))
                .toList();
    }

    /** More shards make the space of the objects slower, because each of its writes also uses the row of a bucket. */
    private static boolean gainsFromShards(Space space) {
        return space.replication().sharded() && !space.isInternal();
    }

    /** Returns the shards that should be split because of their load. More busy shards than nodes would only cost throughput. */
    public List<Group> overloaded(Catalogue catalogue) {
        Map<Integer, List<Group>> busy = catalogue.assigned().stream()
                .filter(group -> loads.level(group) > 0 && gainsFromShards(catalogue.spaceOf(group)))
                .collect(Collectors.groupingBy(Group::space, TreeMap::new, Collectors.toList()));
        return busy.values().stream()
                .filter(shards -> shards.size() < catalogue.sites().size())
                .flatMap(List::stream)
                .filter(loads::isOverloaded)
                .toList();
    }
}
