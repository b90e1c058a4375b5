package meridian.zookeeper;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The component's row in the system state, which exists from the first use.
 *
 * @param secret authenticates the servers to each other, and signs the passwords of sessions
 * @param servers by node
 * @param membership as ZooKeeper's leader last reported it; for servers that have none of their own yet
 * @param survivor the id of the server that keeps its data in a recovery; otherwise 0
 */
record Ensemble(String secret, Map<String, Server> servers, int lastId, Membership membership, int survivor) {
    /** Session ids and TTL znodes leave no room for more. */
    private static final int ID_MAX = 254;

    /** @param disk a random name of the node's data folder; empty until the node has claimed the id */
    record Server(int id, String address, String disk) {}

    /** @param addresses by node */
    static Ensemble found(String secret, Map<String, String> addresses, Set<String> voters, int lastId) {
        Ensemble ensemble = new Ensemble(secret, Map.of(), lastId, new Membership(0, Map.of(), Set.of()), 0);
        for (Map.Entry<String, String> node : new TreeMap<>(addresses).entrySet()) {
            ensemble = ensemble.register(node.getKey(), node.getValue(), "");
        }
        return ensemble.with(new Membership(0, ensemble.addresses(), ensemble.ids(voters)));
    }

    /** A node that has lost its disk gets a new id, so it does not inherit a vote. One that has moved keeps its id. */
    Ensemble register(String node, String address, String disk) {
        Server known = servers.get(node);
        boolean same = known != null && (known.disk.isEmpty() || known.disk.equals(disk));
        int id = known != null && same
                ? known.id
                : IntStream.range(lastId, lastId + ID_MAX)
                        .map(each -> each % ID_MAX + 1)
                        .filter(each -> !addresses().containsKey(each)
                                && !membership.addresses().containsKey(each))
                        .findFirst()
                        .orElseThrow();
        Map<String, Server> more = new TreeMap<>(servers);
        more.put(node, new Server(id, address, disk));
        return new Ensemble(secret, more, same ? lastId : id, membership, survivor);
    }

    /**
     * Returns whether a server may start. It may not while others would take it for the server that had its address
     * before, nor until a recovery has succeeded.
     */
    boolean mayStart(Server server) {
        return membership.addresses().containsKey(server.id)
                || (membership.version() > 0
                        && membership.voters().size() == 1
                        && !membership.addresses().containsValue(server.address));
    }

    Map<Integer, String> addresses() {
        return servers.values().stream().collect(Collectors.toMap(Server::id, Server::address));
    }

    Set<Integer> ids(Collection<String> nodes) {
        return nodes.stream()
                .filter(servers::containsKey)
                .map(servers::get)
                .map(Server::id)
                .collect(Collectors.toSet());
    }

    boolean isVoter(String node) {
        return !Collections.disjoint(membership.voters(), ids(List.of(node)));
    }

    Ensemble with(Membership next) {
        return new Ensemble(secret, servers, lastId, next, survivor);
    }

    Ensemble retaining(Predicate<String> node) {
        Map<String, Server> kept = new TreeMap<>(servers);
        kept.keySet().removeIf(node.negate());
        return new Ensemble(secret, kept, lastId, membership, survivor);
    }

    /** Marks the last server as the survivor of a recovery, which begins a new ensemble of one server. */
    Ensemble asRecovery() {
        return new Ensemble(secret, servers, lastId, membership, lastId);
    }
}
