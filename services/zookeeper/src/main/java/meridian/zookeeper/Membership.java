package meridian.zookeeper;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.base.Address;

/**
 * A dynamic configuration of ZooKeeper.
 *
 * @param version the zxid of its commit; 0 before the first election
 * @param addresses the quorum port of each server, by its id; the next port is for elections
 * @param voters the other servers are observers
 */
public record Membership(long version, Map<Integer, String> addresses, Set<Integer> voters) {
    /**
     * Returns the servers in ZooKeeper's syntax. It omits client addresses, which Curator would use instead of those
     * that it was given.
     */
    public List<String> lines() {
        return new TreeMap<>(addresses)
                .entrySet().stream()
                        .map(each -> "server." + each.getKey() + "=" + each.getValue() + ":"
                                + (Address.parse(each.getValue()).port() + 1)
                                + (voters.contains(each.getKey()) ? ":participant" : ":observer"))
                        .toList();
    }

    /**
     * Returns the result of one reconfiguration towards the wanted voters. A server votes only once it has caught up,
     * and before the one that it replaces leaves.
     *
     * @param servers all that still have their data
     * @param serving those that are in sync with the leader
     */
    Membership next(Map<Integer, String> servers, Set<Integer> wanted, Set<Integer> serving) {
        Set<Integer> next = new TreeSet<>(voters);
        next.retainAll(servers.keySet());
        if (next.containsAll(wanted)) {
            next.retainAll(wanted);
        }
        wanted.stream()
                .sorted()
                .filter(id -> serving.contains(id) && !next.contains(id))
                .findFirst()
                .ifPresent(promoted -> {
                    // ZooKeeper needs a majority of the new voters among the current followers.
                    next.removeIf(id -> !wanted.contains(id) && !serving.contains(id));
                    next.add(promoted);
                });
        Map<Integer, String> members = new TreeMap<>(servers);
        // So a second voter cannot have been an observer. A server that is no member follows without a vote.
        members.keySet().removeIf(id -> next.size() == 1 && wanted.contains(id) && !next.contains(id));
        return new Membership(version, members, next);
    }
}
