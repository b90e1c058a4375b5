package meridian.kafka.placement;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.cluster.JsonRow;
import meridian.cluster.Site;
import meridian.component.NodeContext;
import meridian.kafka.InternalTopics;
import meridian.kafka.TopicKind;
import meridian.kafka.broker.AdminLease;
import meridian.kafka.broker.Broker;
import meridian.kafka.membership.BrokerMap;
import meridian.kafka.membership.BrokerRegistry;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the number of replicas follow the number of brokers, up to three. Kafka fixes its defaults when a broker starts, and never adds a
 * replica by itself.
 *
 * <p>When brokers have joined, the default for new topics is raised first. Then the partitions that had a replica on every broker get more.
 * Only then is {@code min.insync.replicas} raised, which would otherwise refuse writes during the copying.
 */
public final class ReplicationFactor {

    public static final String KEY = "replication";

    private static final Logger LOG = LoggerFactory.getLogger(ReplicationFactor.class);

    /** So many steps in a row must find no work, because controllers get a new default, and brokers a new topic, with a delay. */
    private static final int QUIET_STEPS = 5;

    private final NodeContext node;
    private final Map<String, Object> connection;
    private final Decommission decommission;
    private final Set<String> configured;
    private final JsonRow<Goal> row;
    private int quietSteps;

    /**
     * @param factor the default for new topics
     * @param previous the last factor that was reached. A topic with fewer replicas has them by its owner's choice
     */
    record Goal(int factor, int previous, boolean reached) {}

    /** @param configured the names in {@code kafka.settings}, which are left as the operator has set them */
    public ReplicationFactor(
            NodeContext node, Map<String, Object> connection, Decommission decommission, Set<String> configured) {
        this.node = node;
        this.connection = connection;
        this.decommission = decommission;
        this.configured = configured;
        this.row = new JsonRow<>(node.state(), KEY, Goal.class);
    }

    public static boolean isSingleReplica(Map<String, String> topicSettings) {
        return topicSettings.entrySet().containsAll(TopicKind.SINGLE_REPLICA.entrySet());
    }

    /**
     * Returns the default factor for new topics. The result is empty while the default with which the brokers have
     * started applies.
     */
    public Optional<Integer> current() {
        return row.get().map(Goal::factor).filter(_ -> !isConfigured());
    }

    private boolean isConfigured() {
        return configured.stream().anyMatch(name -> name.endsWith(".replication.factor"));
    }

    private Goal goal(BrokerMap brokers) {
        int founders = Math.clamp(
                brokers.brokers().values().stream()
                        .filter(BrokerMap.Entry::founder)
                        .count(),
                1,
                BrokerMap.REPLICAS_MAX);
        return row.get().orElse(new Goal(founders, founders, true));
    }

    /** A broker creates Kafka's internal topics at their first use, with the factor that it has started with. */
    public boolean isTooLow(BrokerMap brokers, Broker.Load load) {
        Goal goal = goal(brokers);
        return !isConfigured()
                && (!goal.reached || Math.min(goal.factor, load.internalReplicas()) < brokers.replicationFactor());
    }

    /** Runs one step of the leader's job. Returns whether it has nothing to do. */
    public boolean run(Broker.Load load) throws InterruptedException, ExecutionException {
        BrokerMap brokers = new BrokerRegistry(node.state()).require();
        Goal goal = goal(brokers);
        int factor = brokers.replicationFactor();
        if (!isTooLow(brokers, load)) {
            save(new Goal(factor, factor, true));
            return true;
        }
        try (AdminLease lease = new AdminLease(Admin.create(connection))) {
            Map<Integer, Site> targets = decommission.targets(lease.admin(), brokers);
            if (targets.size() >= factor) {
                save(new Goal(factor, goal.previous, false));
                quietSteps = addReplicas(lease.admin(), targets, goal.previous, factor) ? 0 : quietSteps + 1;
                if (quietSteps >= QUIET_STEPS) {
                    raiseMinInSync(lease.admin());
                    save(new Goal(factor, factor, true));
                    LOG.info("Kafka's topics have {} replicas", factor);
                }
            }
        }
        return false;
    }

    private void save(Goal next) {
        if (!row.get().equals(Optional.of(next))) {
            node.state().update(txn -> row.put(txn, next));
            quietSteps = 0;
        }
    }

    /** Returns whether any are missing, or are being copied. */
    private boolean addReplicas(Admin admin, Map<Integer, Site> targets, int previous, int factor)
            throws InterruptedException, ExecutionException {
        Set<TopicPartition> moving =
                admin.listPartitionReassignments().reassignments().get().keySet();
        Map<TopicPartition, List<Integer>> replicas = Decommission.replicas(admin);
        Set<String> single = withSingleReplicaSetting(
                admin,
                replicas.entrySet().stream()
                        .filter(each -> each.getValue().size() == 1)
                        .map(each -> each.getKey().topic()));
        Map<TopicPartition, Optional<NewPartitionReassignment>> next = new ReassignmentPlan(
                        targets, replicas, node.residencies().table())
                        .raised(
                                factor,
                                (topic, count) -> InternalTopics.contains(topic)
                                        || (count >= previous && !single.contains(topic)))
                        .entrySet()
                        .stream()
                        .filter(each -> !moving.contains(each.getKey()))
                        .limit(Math.max(0, Decommission.MOVES_MAX - moving.size()))
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, each -> Optional.of(new NewPartitionReassignment(each.getValue()))));
        admin.alterPartitionReassignments(next).all().get();
        return !next.isEmpty() || !moving.isEmpty();
    }

    private static Set<String> withSingleReplicaSetting(Admin admin, Stream<String> topics)
            throws InterruptedException, ExecutionException {
        Set<String> found = new HashSet<>();
        admin.describeConfigs(topics.distinct().map(ReplicationFactor::topic).toList())
                .all()
                .get()
                .forEach((topic, config) -> {
                    ConfigEntry entry = config.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG);
                    if (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
                            && entry.value().equals("1")) {
                        found.add(topic.name());
                    }
                });
        return found;
    }

    /** Returns to the state of a single broker, from which the factor is raised as brokers join. */
    public void startOver(Admin admin) throws InterruptedException, ExecutionException {
        if (!configured.contains(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG)) {
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), minInSync(1)))
                    .all()
                    .get();
        }
        node.state().update(txn -> row.put(txn, new Goal(1, 1, true)));
    }

    private static Collection<AlterConfigOp> minInSync(int replicas) {
        return List.of(new AlterConfigOp(
                new ConfigEntry(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, Integer.toString(replicas)),
                AlterConfigOp.OpType.SET));
    }

    /** Sets the default of all brokers, and the setting of those internal topics that have their own. */
    private void raiseMinInSync(Admin admin) throws InterruptedException, ExecutionException {
        if (configured.contains(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG)) {
            return;
        }
        Collection<AlterConfigOp> two = minInSync(2);
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        changes.put(new ConfigResource(ConfigResource.Type.BROKER, ""), two);
        withSingleReplicaSetting(
                        admin,
                        Decommission.topics(admin).stream()
                                .map(TopicDescription::name)
                                .filter(InternalTopics::contains))
                .forEach(name -> changes.put(topic(name), two));
        admin.incrementalAlterConfigs(changes).all().get();
    }

    private static ConfigResource topic(String name) {
        return new ConfigResource(ConfigResource.Type.TOPIC, name);
    }
}
