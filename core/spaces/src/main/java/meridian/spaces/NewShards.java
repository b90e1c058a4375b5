package meridian.spaces;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;

/** Finds the shards that a split or a merge has just created. It is no fault that their replicas are still starting. */
final class NewShards {
    private static final Duration START_MAX = Duration.ofSeconds(15);

    private final Ticker ticker;
    private final Map<Integer, Long> firstSeen = new HashMap<>();

    NewShards(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Returns their numbers. A shard with a voter that is down is not among them. */
    synchronized Set<Integer> find(Catalogue catalogue, Set<NodeId> alive) {
        firstSeen.keySet().retainAll(catalogue.groups().keySet());
        return catalogue.assigned().stream()
                .filter(group -> catalogue.hasParents(group) && alive.containsAll(group.voters()))
                .map(Group::number)
                .filter(number -> ticker.since(firstSeen.computeIfAbsent(number, _ -> ticker.nanos()))
                                .compareTo(START_MAX)
                        < 0)
                .collect(Collectors.toSet());
    }
}
