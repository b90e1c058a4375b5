package meridian.kafka;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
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
 * The brokers of a cluster, as one key of the store has them: all nodes read there who they are for Kafka, and which of them
 * founded its quorum.
 *
 * @param id Kafka's name of the cluster
 * @param founded is it settled who the founders are? Who comes later joins them
 * @param brokers by the names of their nodes
 */
record BrokerMap(String id, boolean founded, SortedMap<String, Entry> brokers) {
    /** Enough to lose two. Each more would only have to be asked, too. */
    static final int CONTROLLERS_MAX = 5;

    private static final int CONTROLLERS_MIN = 3;
    private static final ObjectMapper JSON = new ObjectMapper();

    /**
     * @param id Kafka's number for it, never given to another one
     * @param directory the name of its folder, by which the quorum knows whether it still has what it voted for
     * @param address where other brokers reach it; the next port is that of the controller
     * @param started was there ever a broker with this folder? If the folder is empty then, it was lost
     */
    record Entry(int id, String directory, String address, boolean founder, boolean controller, boolean started) {
        Entry withStarted() {
            return new Entry(id, directory, address, founder, controller, true);
        }

        Entry at(String newAddress) {
            return new Entry(id, directory, newAddress, founder, controller, started);
        }

        Address controllerAddress() {
            Address broker = Address.parse(address);
            return new Address(broker.host(), broker.port() + 1);
        }
    }

    BrokerMap {
        brokers = new TreeMap<>(brokers);
    }

    static BrokerMap begin(String id) {
        return new BrokerMap(id, false, new TreeMap<>());
    }

    static BrokerMap parse(String json) {
        try {
            return JSON.readValue(json, BrokerMap.class);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("this is no list of brokers: " + e.getOriginalMessage(), e);
        }
    }

    String toJson() {
        try {
            return JSON.writeValueAsString(this);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * What the node has to change in it; itself when all is settled.
     *
     * @param directory the name that its folder would get
     * @param voters the nodes of the cluster that vote
     * @param patient wait for those that are not there yet?
     */
    BrokerMap next(String node, String address, String directory, Set<String> voters, boolean patient) {
        Entry own = brokers.get(node);
        if (own == null) {
            int id = brokers.values().stream().mapToInt(Entry::id).max().orElse(0) + 1;
            boolean controller =
                    brokers.values().stream().filter(Entry::controller).count() < CONTROLLERS_MAX;
            return with(node, new Entry(id, directory, address, !founded, controller, false));
        }
        if (succeedsController(node)) {
            return with(node, new Entry(own.id, own.directory, own.address, false, true, own.started));
        }
        if (!own.address().equals(address)) {
            return with(node, own.at(address));
        }
        boolean majority = brokers.size() > voters.size() / 2;
        return !founded && (brokers.keySet().containsAll(voters) || (majority && !patient))
                ? new BrokerMap(id, true, brokers)
                : this;
    }

    /** When controllers have left and fewer than three remain, the oldest other broker becomes one, by a restart. */
    boolean succeedsController(String node) {
        return brokers.values().stream().filter(Entry::controller).count() < CONTROLLERS_MIN
                && brokers.values().stream()
                        .filter(entry -> !entry.controller)
                        .min(Comparator.comparingInt(Entry::id))
                        .filter(entry -> entry.equals(brokers.get(node)))
                        .isPresent();
    }

    BrokerMap change(String node, UnaryOperator<Entry> change) {
        return Optional.ofNullable(brokers.get(node))
                .map(entry -> with(node, change.apply(entry)))
                .orElse(this);
    }

    private BrokerMap with(String node, Entry entry) {
        SortedMap<String, Entry> more = new TreeMap<>(brokers);
        more.put(node, entry);
        return new BrokerMap(id, founded, more);
    }

    BrokerMap without(String node) {
        SortedMap<String, Entry> rest = new TreeMap<>(brokers);
        rest.remove(node);
        return new BrokerMap(id, founded, rest);
    }

    Entry of(String node) {
        return Optional.ofNullable(brokers.get(node)).orElseThrow();
    }

    /** Where controllers answer, for whoever has not met any yet. */
    String controllers() {
        return brokers.values().stream()
                .filter(Entry::controller)
                .map(entry -> entry.controllerAddress().toString())
                .collect(Collectors.joining(","));
    }

    /** The quorum as it began, in Kafka's notation. */
    String founders() {
        return brokers.values().stream()
                .filter(entry -> entry.founder() && entry.controller())
                .map(entry -> entry.id() + "@" + entry.controllerAddress() + ":" + entry.directory())
                .collect(Collectors.joining(","));
    }

    /** The brokers by number, for whoever looks for a node. */
    Map<Integer, String> names() {
        return brokers.entrySet().stream()
                .collect(Collectors.toMap(each -> each.getValue().id(), Map.Entry::getKey));
    }
}
