package meridian.spaces.placement;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import meridian.spaces.catalogue.Group;
import meridian.spaces.health.SpaceHealth;

/** The request rates of the shards, averaged so that a short burst moves and splits nothing. */
final class ShardLoads {
    /** A shard has this level at {@code spaces.split-requests}. */
    private static final int SPLIT_LEVEL = 4;

    /** Each update contributes this fraction to the average. There is about one per second. */
    private static final int UPDATES = 30;

    private final int splitRequests;
    private final Map<Integer, Double> averages = new HashMap<>();

    ShardLoads(int splitRequests) {
        this.splitRequests = splitRequests;
    }

    void update(SpaceHealth health) {
        Set<Integer> groups = health.catalogue().groups().keySet();
        averages.keySet().retainAll(groups);
        for (int group : groups) {
            double before = averages.getOrDefault(group, 0.0);
            averages.put(group, before + (health.requestsPerSecond(group) - before) / UPDATES);
        }
    }

    /** Returns the load in a few coarse levels. It is 0 for a shard whose load does not matter. */
    int level(Group group) {
        return (int) Math.min(SPLIT_LEVEL, SPLIT_LEVEL * averages.getOrDefault(group.number(), 0.0) / splitRequests);
    }

    boolean isOverloaded(Group group) {
        return level(group) == SPLIT_LEVEL;
    }
}
