package meridian.spaces.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.raft.Member;
import meridian.spaces.SpacesConfig;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.health.SpaceHealth;

/**
 * Merges neighbouring shards that have been small and quiet for a while. It first moves the upper one to the nodes of the lower one, and then
 * lists their child in the catalogue. The rest happens as in a split. See decision 68.
 */
final class Merger {
    /** Two shards together may have this fraction of the split size. Their keys are unavailable while they are copied. */
    private static final int SIZE_FRACTION = 256;

    private static final int PAIRS_AT_ONCE = 4;

    private final SpacesConfig config;
    private final Ticker ticker;
    private final ShardLoads loads;
    private Map<Integer, Long> smallSince = Map.of();

    record Pair(Group lower, Group upper) {
        Stream<Group> both() {
            return Stream.of(lower, upper);
        }
    }

    Merger(SpacesConfig config, Ticker ticker, ShardLoads loads) {
        this.config = config;
        this.ticker = ticker;
        this.loads = loads;
    }

    /** Returns the first pairs that should be merged. It must be called in each round, because it tracks how long shards have been small. */
    List<Pair> pairs(SpaceHealth health) {
        Catalogue catalogue = health.catalogue();
        Map<Integer, Long> small = new HashMap<>();
        List<Group> due = new ArrayList<>();
        for (Group group : catalogue.assigned()) {
            if (!config.mergeAfter().isZero() && loads.level(group) == 0 && bytes(group, health) <= bytesMax()) {
                long since = smallSince.getOrDefault(group.number(), inheritedSince(group));
                small.put(group.number(), since);
                if (ticker.since(since).compareTo(config.mergeAfter()) >= 0
                        && !group.isRetiring()
                        && !catalogue.hasParents(group)
                        && health.size(group.number()).isPresent()
                        && health.missingReplica(group.number(), voting(group, health))
                                .isEmpty()) {
                    due.add(group);
                }
            }
        }
        smallSince = small;
        due.sort(Comparator.comparingInt(Group::space)
                .thenComparing(group -> group.range().start()));
        List<Pair> pairs = new ArrayList<>();
        for (int i = 1; i < due.size() && pairs.size() < PAIRS_AT_ONCE; i++) {
            Pair pair = new Pair(due.get(i - 1), due.get(i));
            if (fits(pair, health) && (pairs.isEmpty() || !pairs.getLast().upper.equals(pair.lower))) {
                pairs.add(pair);
            }
        }
        return pairs;
    }

    /** The child of a merge need not wait again before it is merged with its next neighbour. */
    private long inheritedSince(Group group) {
        return group.isMerged() ? smallSince.getOrDefault(group.parents().getFirst(), ticker.nanos()) : ticker.nanos();
    }

    private static Set<NodeId> voting(Group group, SpaceHealth health) {
        return health.leader(group.number())
                .map(leader -> Member.voters(leader.members()))
                .orElse(group.voters());
    }

    private long bytesMax() {
        return config.splitSize() / SIZE_FRACTION;
    }

    private static long bytes(Group group, SpaceHealth health) {
        return health.size(group.number()).orElse(0);
    }

    private boolean fits(Pair pair, SpaceHealth health) {
        return pair.lower.space() == pair.upper.space()
                && pair.lower.range().end().equals(pair.upper.range().start())
                && !pair.upper.pinned()
                && !health.catalogue()
                        .spaceOf(pair.upper)
                        .isBound(pair.upper.range().start())
                && pair.lower.home().equals(pair.upper.home())
                && bytes(pair.lower, health) + bytes(pair.upper, health) <= bytesMax();
    }

    /** Takes the next step for a pair, unless one of them is moving or has no working leader. */
    static Catalogue step(Catalogue catalogue, Pair pair, SpaceHealth health, List<Member> members) {
        if (!pair.both()
                .allMatch(group -> catalogue.isSettled(group)
                        && health.leader(group.number())
                                .filter(leader -> !leader.stalled()
                                        && Member.voters(leader.members()).equals(group.voters()))
                                .isPresent())) {
            return catalogue;
        }
        Set<NodeId> nodes = pair.lower.voters();
        return nodes.equals(pair.upper.voters())
                ? catalogue.merging(pair.lower, pair.upper, Group.founders(members, nodes))
                : catalogue.with(pair.upper.withVoters(nodes));
    }
}
