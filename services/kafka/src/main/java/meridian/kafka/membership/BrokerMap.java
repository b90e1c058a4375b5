package meridian.kafka.membership;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import meridian.base.Address;

/**
 * The cluster's broker list, stored in one key: each node's Kafka identity, and the initial members of the controller
 * quorum.
 *
 * @param id Kafka's cluster id
 * @param secret the password on the inter-broker ports, whose clients are superusers
 * @param founded whether the initial members are fixed; later brokers join them
 * @param brokers by node name
 */
public record BrokerMap(String id, String secret, boolean founded, SortedMap<String, Entry> brokers) {
    public static final int REPLICAS_MAX = 3;

    /** Five controllers tolerate two failures. More would only enlarge the quorum. */
    static final int CONTROLLERS_MAX = 5;

    private static final int CONTROLLERS_MIN = 3;

    /**
     * @param id Kafka's node id
     * @param directory the directory id, by which the quorum detects that a voter has lost its state
     * @param address for other brokers; the next port is the controller's
     * @param started whether a broker has ever run with this directory; if so, an empty one means data loss
     */
    public record Entry(
            int id, String directory, String address, boolean founder, boolean controller, boolean started) {
        public Entry withStarted() {
            return new Entry(id, directory, address, founder, controller, true);
        }

        Entry at(String newAddress) {
            return new Entry(id, directory, newAddress, founder, controller, started);
        }

        public Address controllerAddress() {
            Address broker = Address.parse(address);
            return new Address(broker.host(), broker.port() + 1);
        }
    }

    public BrokerMap {
        brokers = new TreeMap<>(brokers);
    }

    public static BrokerMap begin(String id, String secret) {
        return new BrokerMap(id, secret, false, new TreeMap<>());
    }

    /**
     * The map with this node's changes; the same map if none are needed.
     *
     * @param directory the id that its directory would get
     * @param voters the cluster's voting nodes
     * @param mayWait whether to wait for voters that have not registered yet
     */
    public BrokerMap next(String node, String address, String directory, Set<String> voters, boolean mayWait) {
        Entry own = brokers.get(node);
        if (own == null) {
            int id = brokers.values().stream().mapToInt(Entry::id).max().orElse(0) + 1;
            boolean controller = controllerCount() < CONTROLLERS_MAX;
            return with(node, new Entry(id, directory, address, !founded, controller, false));
        }
        if (succeedsController(node)) {
            return with(node, new Entry(own.id, own.directory, own.address, false, true, own.started));
        }
        if (!own.address().equals(address)) {
            return with(node, own.at(address));
        }
        boolean majority = brokers.size() > voters.size() / 2;
        return !founded && (brokers.keySet().containsAll(voters) || (majority && !mayWait))
                ? new BrokerMap(id, secret, true, brokers)
                : this;
    }

    /** When controllers have left and fewer than three remain, the oldest other broker becomes one, by a restart. */
    public boolean succeedsController(String node) {
        return controllerCount() < CONTROLLERS_MIN
                && brokers.values().stream()
                        .filter(entry -> !entry.controller)
                        .min(Comparator.comparingInt(Entry::id))
                        .filter(entry -> entry.equals(brokers.get(node)))
                        .isPresent();
    }

    public BrokerMap change(String node, UnaryOperator<Entry> change) {
        return Optional.ofNullable(brokers.get(node))
                .map(entry -> with(node, change.apply(entry)))
                .orElse(this);
    }

    private BrokerMap with(String node, Entry entry) {
        SortedMap<String, Entry> more = new TreeMap<>(brokers);
        more.put(node, entry);
        return new BrokerMap(id, secret, founded, more);
    }

    public BrokerMap without(String node) {
        SortedMap<String, Entry> rest = new TreeMap<>(brokers);
        rest.remove(node);
        return new BrokerMap(id, secret, founded, rest);
    }

    /** Returns the map in which this node is the only broker and controller. The new secret keeps the others out. */
    public BrokerMap only(String node, String newSecret) {
        Entry own = of(node);
        return new BrokerMap(
                id,
                newSecret,
                true,
                new TreeMap<>(
                        Map.of(node, new Entry(own.id, own.directory, own.address, own.founder, true, own.started))));
    }

    public Entry of(String node) {
        return Optional.ofNullable(brokers.get(node)).orElseThrow();
    }

    /**
     * Returns the number of brokers that start together with this node's: the initial members at their first start,
     * else one.
     */
    public int startingWith(String node) {
        return of(node).founder() && !of(node).started()
                ? (int) brokers.values().stream().filter(Entry::founder).count()
                : 1;
    }

    public int replicationFactor() {
        return Math.min(REPLICAS_MAX, brokers.size());
    }

    public long controllerCount() {
        return brokers.values().stream().filter(Entry::controller).count();
    }

    /** Returns the controllers' bootstrap addresses. */
    public String controllers() {
        return brokers.values().stream()
                .filter(Entry::controller)
                .map(entry -> entry.controllerAddress().toString())
                .collect(Collectors.joining(","));
    }

    /** Returns the initial quorum, in Kafka's notation. */
    public String founders() {
        return brokers.values().stream()
                .filter(entry -> entry.founder() && entry.controller())
                .map(entry -> entry.id() + "@" + entry.controllerAddress() + ":" + entry.directory())
                .collect(Collectors.joining(","));
    }

    /** Returns the node names by broker id. */
    public Map<Integer, String> names() {
        return brokers.entrySet().stream()
                .collect(Collectors.toMap(each -> each.getValue().id(), Map.Entry::getKey));
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return id + " " + brokers;
    }
}
