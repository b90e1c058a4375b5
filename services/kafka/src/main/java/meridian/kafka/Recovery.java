package meridian.kafka;

import static meridian.server.Refusal.Code.NOT_FOUND;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.JsonRow;
import meridian.cluster.Rpc;
import meridian.cluster.SystemState;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.kafka.broker.BrokerApi;
import meridian.kafka.broker.BrokerProcess;
import meridian.kafka.membership.BrokerMap;
import meridian.kafka.membership.BrokerRegistry;
import meridian.kafka.repair.Election;
import meridian.kafka.repair.Election.Leaderless;
import meridian.kafka.repair.Election.Obstacle;
import meridian.kafka.repair.LocalReplicas.Report;
import meridian.kafka.repair.MetadataCheck;
import meridian.kafka.repair.MetadataCheck.Mark;
import meridian.kafka.repair.PartitionId;
import meridian.server.Refusal;
import meridian.store.log.FeatureLevel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's part in the repair of damaged replicas. On the node of Kafka's active controller it asks the other nodes
 * for their logs, and runs the {@link Election}s. Each node records in the store how long its metadata log is.
 */
public final class Recovery {
    static final String MARKS = "metadata-logs/";

    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);
    private static final Rpc.Spec<PartitionId[], Election.Log[]> LOGS =
            Rpc.Spec.bulk("kafka-logs", PartitionId[].class, Election.Log[].class);
    private static final Rpc.Spec<String, Integer> ACCEPT_LOSS =
            Rpc.Spec.of("kafka-accept-loss", String.class, Integer.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** An election waits this long for a replica that it does not need, if that one's node is up. */
    private static final Duration STARTING_MAX = Duration.ofSeconds(10);

    private final NodeContext node;
    private final Supplier<Optional<RunningBroker>> running;
    private final Runnable restart;
    private final Rpc<PartitionId[], Election.Log[]> logs;
    private final Rpc<String, Integer> acceptLoss;
    private final Map<Leaderless, Long> waitingSince = new HashMap<>();

    private volatile Report report = Report.NONE;
    private volatile Map<PartitionId, Obstacle> obstacles = Map.of();

    Recovery(NodeContext node, Supplier<Optional<RunningBroker>> running, Runnable restart) {
        this.node = node;
        this.running = running;
        this.restart = restart;
        this.logs = node.cluster()
                .rpc(
                        LOGS,
                        partitions -> running.get()
                                .map(broker -> broker.call(BrokerApi.DESCRIBE_LOGS, partitions)
                                        .join())
                                .orElse(new Election.Log[0]));
        this.acceptLoss = node.cluster().rpc(ACCEPT_LOSS, this::acceptLossHere);
        node.api().forRoot().audited(RecoveryApi.ACCEPT_LOSS, (_, topic) -> acceptLoss(topic));
        node.metrics()
                .observe(() -> this)
                .gauge(
                        "meridian.replicas.diverged",
                        "Replicas on this node that differ from the others, or did within the last hour",
                        recovery -> DamageProblems.countReported(recovery.report.damaged()),
                        "component",
                        "kafka");
    }

    /** A broker of 1.0.0 cannot describe its logs, and its controller would never end the wait for an election. */
    boolean isEnabled() {
        return node.group().featureLevel() >= FeatureLevel.KAFKA_RECOVERY;
    }

    private static JsonRow<Mark> markOf(SystemState state, String name) {
        return new JsonRow<>(state, MARKS + name, Mark.class);
    }

    public static void forget(SystemState state, String name) {
        state.update(markOf(state, name)::delete);
    }

    /** @param directory the id of the broker's folder */
    Mark mark(String directory) {
        Mark mark = markOf(node.state(), node.locality().id()).get().orElse(Mark.NONE);
        return new Mark(directory, mark.directory().equals(directory) ? mark.end() : 0, mark.lossAccepted());
    }

    /** Runs one step of a controller's job. Other brokers do not flush their metadata logs. */
    void saveMark(String directory) {
        JsonRow<Mark> row = markOf(node.state(), node.locality().id());
        Mark mark = new Mark(directory, report.metadataEnd(), false);
        try {
            if (mark.end() > 0 && !row.get().equals(Optional.of(mark))) {
                node.state().update(txn -> row.put(txn, mark));
            }
        } catch (SystemState.Unavailable e) {
            LOG.debug("Failed to record the end of the metadata log; retrying", e);
        }
    }

    /** Takes the first report of a new broker, so that the status never shows it as healthy before that. */
    void begin(BrokerProcess process) throws InterruptedException, ExecutionException {
        report = isEnabled() ? process.call(BrokerApi.REPORT, true).get() : Report.NONE;
        obstacles = Map.of();
    }

    /** Runs one step of each node's job. */
    void run(BrokerProcess process) throws InterruptedException, ExecutionException {
        if (!isEnabled()) {
            return;
        }
        report = process.call(BrokerApi.REPORT, true).get();
        List<Election> elections = decide(report.leaderless());
        if (!elections.isEmpty()) {
            LOG.info("Electing the longest logs of {} Kafka partitions", elections.size());
            process.call(BrokerApi.ELECT, elections.toArray(Election[]::new)).get();
        }
        if (report.needsRestart()) {
            LOG.warn("Restarting the Kafka broker to replace damaged files");
            restart.run();
        }
    }

    private List<Election> decide(List<Leaderless> partitions) {
        waitingSince.keySet().retainAll(new HashSet<>(partitions));
        Map<PartitionId, List<Election.Log>> found = collect(partitions);
        Set<Integer> alive = partitions.isEmpty() ? Set.of() : brokersOfLiveNodes();
        List<Election> elections = new ArrayList<>();
        Map<PartitionId, Obstacle> blocked = new HashMap<>();
        for (Leaderless partition : partitions) {
            long since = waitingSince.computeIfAbsent(
                    partition, _ -> node.environment().ticker().nanos());
            boolean isEarly = node.environment().ticker().since(since).compareTo(STARTING_MAX) < 0;
            List<Election.Log> candidates = replicasAmong(found, partition);
            Obstacle obstacle = Election.obstacle(partition, candidates, isEarly ? alive : Set.of());
            if (obstacle == Obstacle.NONE) {
                elections.add(Election.ofLongest(partition, candidates));
            } else if (!isEarly || obstacle == Obstacle.NO_INTACT_REPLICA) {
                blocked.put(partition.id(), obstacle);
                if (obstacles.get(partition.id()) != obstacle) {
                    LOG.warn("The Kafka partition {} stays without a leader: {}", partition.id(), obstacle);
                }
            }
        }
        obstacles = blocked;
        return elections;
    }

    private Map<PartitionId, List<Election.Log>> collect(List<Leaderless> partitions) {
        Map<PartitionId, List<Election.Log>> found = new HashMap<>();
        if (!partitions.isEmpty()) {
            PartitionId[] ids = partitions.stream().map(Leaderless::id).toArray(PartitionId[]::new);
            for (Election.Log[] response : logs.callAll(ids, TIMEOUT).join().values()) {
                for (Election.Log log : response) {
                    found.computeIfAbsent(log.id(), _ -> new ArrayList<>()).add(log);
                }
            }
        }
        return found;
    }

    /** A former replica may not have deleted its log yet. */
    private static List<Election.Log> replicasAmong(Map<PartitionId, List<Election.Log>> found, Leaderless partition) {
        return found.getOrDefault(partition.id(), List.of()).stream()
                .filter(log -> partition.replicas().contains(log.broker()))
                .toList();
    }

    private Set<Integer> brokersOfLiveNodes() {
        Set<NodeId> alive = node.cluster().nodes(ClusterMember::isAlive);
        Map<Integer, String> names =
                new HashMap<>(new BrokerRegistry(node.state()).require().names());
        names.values().removeIf(name -> !alive.contains(new NodeId(name)));
        return names.keySet();
    }

    private boolean acceptLoss(String topic) {
        Optional<BrokerMap> brokers = new BrokerRegistry(node.state()).read();
        if (brokers.isPresent() && topic.equals(MetadataCheck.PARTITION.topic())) {
            // Each controller withdraws this as soon as it runs.
            node.state()
                    .update(txn -> brokers.get().brokers().forEach((name, broker) -> {
                        JsonRow<Mark> row = markOf(node.state(), name);
                        Mark mark = row.get(txn).orElse(Mark.NONE);
                        if (broker.controller()) {
                            row.put(txn, new Mark(mark.directory(), mark.end(), true));
                        }
                    }));
        } else if (acceptLoss.callAll(topic, TIMEOUT.multipliedBy(2)).join().values().stream()
                .allMatch(count -> count == 0)) {
            throw new Refusal(
                    NOT_FOUND,
                    "No running broker has a damaged replica of " + topic + ", or waits to compare its logs.");
        }
        return true;
    }

    /** Returns the number of replicas and partitions that this concerns. */
    private int acceptLossHere(String topic) {
        Optional<RunningBroker> broker = running.get();
        if (broker.isEmpty()) {
            return 0;
        }
        List<Leaderless> partitions = report.leaderless().stream()
                .filter(partition -> partition.id().topic().equals(topic))
                .toList();
        Map<PartitionId, List<Election.Log>> found = collect(partitions);
        Election[] elections = partitions.stream()
                .filter(partition -> !replicasAmong(found, partition).isEmpty())
                .map(partition -> Election.ofLongest(partition, replicasAmong(found, partition)))
                .toArray(Election[]::new);
        int replicas = broker.get().call(BrokerApi.ACCEPT_LOSS, topic).join();
        if (elections.length > 0) {
            broker.get().call(BrokerApi.ELECT, elections).join();
        }
        return replicas + elections.length;
    }

    /** Returns whether a replica on this node is incomplete, or has lost messages. */
    boolean isDegraded() {
        return DamageProblems.isDegraded(report.damaged());
    }

    List<Problem> problems() {
        return new DamageProblems(node.locality().id(), !node.access().state().enabled())
                .of(report.damaged(), obstacles);
    }
}
