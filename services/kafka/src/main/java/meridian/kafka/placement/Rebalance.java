package meridian.kafka.placement;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import meridian.cluster.JsonRow;
import meridian.cluster.Site;
import meridian.component.NodeContext;
import meridian.kafka.broker.AdminLease;
import meridian.kafka.membership.BrokerMap;
import meridian.kafka.membership.BrokerRegistry;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each new broker its share of the partitions, once, so that later manual reassignments stay. It uses Kafka's
 * replication throttle, which limits only replicas that are not in sync.
 */
public record Rebalance(
        NodeContext node, Map<String, Object> connection, Decommission decommission, long bytesPerSecond) {
    /** Followed by a node. The value is the directory id of its broker, which has its share. */
    static final String BALANCED = "balanced/";

    private static final Logger LOG = LoggerFactory.getLogger(Rebalance.class);
    private static final String RATE = "follower.replication.throttled.rate";
    private static final String THROTTLED_REPLICAS = "follower.replication.throttled.replicas";

    /** One step of the leader's job. */
    public void run() throws InterruptedException, ExecutionException {
        BrokerMap brokers = new BrokerRegistry(node.state()).require();
        Optional<String> next = brokers.brokers().keySet().stream()
                .filter(name -> !brokers.of(name).founder()
                        && !marker(name)
                                .get()
                                .equals(Optional.of(brokers.of(name).directory())))
                .min(Comparator.comparingInt(name -> brokers.of(name).id()));
        if (next.isPresent() && bytesPerSecond > 0) {
            try (AdminLease lease = new AdminLease(Admin.create(connection))) {
                fill(lease.admin(), brokers, next.get());
            }
        }
    }

    private JsonRow<String> marker(String name) {
        return new JsonRow<>(node.state(), BALANCED + name, String.class);
    }

    private void fill(Admin admin, BrokerMap brokers, String name) throws InterruptedException, ExecutionException {
        int broker = brokers.of(name).id();
        Map<Integer, Site> targets = decommission.targets(admin, brokers);
        Map<TopicPartition, PartitionReassignment> moving =
                admin.listPartitionReassignments().reassignments().get();
        if (!moving.isEmpty() || targets.size() < brokers.brokers().size()) {
            return;
        }
        Map<TopicPartition, List<Integer>> replicas = Decommission.replicas(admin);
        Map<TopicPartition, List<Integer>> planned = new ReassignmentPlan(
                        targets, replicas, node.residencies().table())
                .toward(broker, Decommission.MOVES_MAX);
        if (planned.isEmpty()) {
            throttle(admin, broker, replicas.keySet(), AlterConfigOp.OpType.DELETE);
            node.state().update(txn -> marker(name).put(txn, brokers.of(name).directory()));
            LOG.info("Kafka broker {} of {} has its share of the partitions", broker, name);
        } else {
            throttle(admin, broker, planned.keySet(), AlterConfigOp.OpType.SET);
            admin.alterPartitionReassignments(planned.entrySet().stream()
                            .collect(Collectors.toMap(
                                    Map.Entry::getKey,
                                    each -> Optional.of(new NewPartitionReassignment(each.getValue())))))
                    .all()
                    .get();
            LOG.info("Reassigning {} partitions to the new Kafka broker {} of {}", planned.size(), broker, name);
        }
    }

    private void throttle(Admin admin, int broker, Set<TopicPartition> partitions, AlterConfigOp.OpType change)
            throws InterruptedException, ExecutionException {
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        changes.put(
                new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker)),
                List.of(new AlterConfigOp(new ConfigEntry(RATE, Long.toString(bytesPerSecond)), change)));
        partitions.forEach(each -> changes.put(
                new ConfigResource(ConfigResource.Type.TOPIC, each.topic()),
                List.of(new AlterConfigOp(new ConfigEntry(THROTTLED_REPLICAS, "*"), change))));
        admin.incrementalAlterConfigs(changes).all().get();
    }
}
