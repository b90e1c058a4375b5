package meridian.kafka.placement;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.cluster.Site;
import meridian.component.NodeContext;
import meridian.component.Topics;
import meridian.kafka.InternalTopics;
import meridian.kafka.broker.AdminLease;
import meridian.kafka.membership.BrokerMap;
import meridian.kafka.membership.BrokerRegistry;
import meridian.kafka.membership.Rack;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;

/** Moves the replicas of topics into their residencies. Kafka deletes a former replica's folder by itself. */
public record TopicResidency(NodeContext node, Map<String, Object> connection, Decommission decommission) {
    /** Kafka adds a suffix to the folder of a partition that it is about to delete. */
    private static final Pattern PARTITION_FOLDER = Pattern.compile("(.+?)-\\d+(\\.\\w+-(delete|stray|future))?");

    /** Runs one step of the leader's job. */
    public void run() throws InterruptedException, ExecutionException {
        ResidencyTable table = node.residencies().table();
        if (table.entries().isEmpty()) {
            return;
        }
        try (AdminLease lease = new AdminLease(Admin.create(connection))) {
            Admin admin = lease.admin();
            BrokerMap brokers = new BrokerRegistry(node.state()).require();
            Map<Integer, Site> known = Rack.ofBrokers(admin).get();
            Map<Integer, Site> targets = decommission.targets(admin, brokers);
            Map<TopicPartition, List<Integer>> replicas = Decommission.replicas(admin);
            Set<TopicPartition> moving =
                    admin.listPartitionReassignments().reassignments().get().keySet();
            // Without an allowed broker that is only down, a partition would lose a replica for good.
            replicas.keySet()
                    .removeIf(each -> moving.contains(each)
                            || known.entrySet().stream()
                                    .anyMatch(broker -> !targets.containsKey(broker.getKey())
                                            && table.of(Topics.id(each.topic())).allows(broker.getValue())));
            ReassignmentPlan plan = new ReassignmentPlan(targets, replicas, table);
            Map<TopicPartition, List<Integer>> planned = plan.raised(
                    BrokerMap.REPLICAS_MAX,
                    (topic, _) -> InternalTopics.contains(topic)
                            && table.find(Topics.id(topic)).isPresent());
            planned.putAll(plan.intoResidencies(known));
            admin.alterPartitionReassignments(planned.entrySet().stream()
                            .limit(Math.max(0, Decommission.MOVES_MAX - moving.size()))
                            .collect(Collectors.toMap(
                                    Map.Entry::getKey,
                                    each -> Optional.of(new NewPartitionReassignment(each.getValue())))))
                    .all()
                    .get();
        }
    }

    /** Returns the ids of the topics that have a folder on this node, without the cluster's internal ones. */
    public static List<ResourceId> stored(NodeContext node, Path folder) {
        return node.environment().disk().walk(folder).stream()
                .map(Path::getParent)
                .distinct()
                .map(each -> PARTITION_FOLDER.matcher(String.valueOf(each.getFileName())))
                .filter(Matcher::matches)
                .map(found -> found.group(1))
                .distinct()
                .filter(topic -> !InternalTopics.contains(topic)
                        || node.residencies().of(Topics.id(topic)).restricts())
                .map(Topics::id)
                .toList();
    }
}
