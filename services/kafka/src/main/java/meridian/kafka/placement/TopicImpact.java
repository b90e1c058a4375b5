package meridian.kafka.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import meridian.component.Impact;
import meridian.component.RegionFailure;
import meridian.component.ResourceImpact;
import meridian.kafka.broker.AdminLease;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/**
 * The impact of a region's failure on the controller quorum and on each topic, for producers with {@code acks=all}.
 *
 * @param nodes by broker id
 */
public record TopicImpact(Map<Integer, String> nodes) {
    private static final String CONTROLLERS = "kafka controllers";
    private static final String KIND = "topic";

    /** @param connection settings for a superuser client */
    public List<ResourceImpact> survey(Map<String, Object> connection) throws InterruptedException, ExecutionException {
        try (AdminLease lease = new AdminLease(Admin.create(connection))) {
            Admin admin = lease.admin();
            var quorum = admin.describeMetadataQuorum().quorumInfo();
            var brokers = admin.describeCluster().nodes();
            Collection<TopicDescription> topics = Decommission.topics(admin);
            Map<ConfigResource, Config> configs = admin.describeConfigs(
                            topics.stream().map(TopicImpact::resource).toList())
                    .all()
                    .get();
            List<String> voters = quorum.get().voters().stream()
                    .map(voter -> name(voter.replicaId()))
                    .toList();
            List<String> ready = names(brokers.get());
            List<ResourceImpact> all = new ArrayList<>();
            all.add(new ResourceImpact(
                    CONTROLLERS, ResourceImpact.usersOf(KIND), failure -> failure.ofMajority(voters, ready)));
            topics.forEach(topic -> all.add(of(topic, Objects.requireNonNull(configs.get(resource(topic))))));
            return all;
        }
    }

    private ResourceImpact of(TopicDescription topic, Config config) {
        int inSyncMin = Integer.parseInt(
                config.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG).value());
        return new ResourceImpact(
                "topic " + topic.name(),
                topic.isInternal() ? ResourceImpact.usersOf(KIND) : ResourceImpact.readersOf(KIND, topic.name()),
                failure -> Impact.worst(topic.partitions().stream().map(each -> of(each, inSyncMin, failure)))
                        .and(failure.needs(CONTROLLERS)));
    }

    private Impact of(TopicPartitionInfo partition, int inSyncMin, RegionFailure failure) {
        if (names(partition.replicas()).stream().allMatch(failure::includes)) {
            return Impact.stops("a partition has no replica left").with(Impact.Loss.DATA);
        }
        long left = names(partition.isr()).stream().filter(failure::spares).count();
        if (left == 0) {
            return Impact.stops("a partition has no in-sync replica left").with(Impact.Loss.UNKNOWN);
        }
        // Kafka limits the setting to the replication factor.
        return Impact.stops("a partition falls below min.insync.replicas")
                .when(left < Math.min(inSyncMin, partition.replicas().size()));
    }

    private static ConfigResource resource(TopicDescription topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
    }

    private List<String> names(Collection<Node> brokers) {
        return brokers.stream().map(broker -> name(broker.id())).toList();
    }

    private String name(int broker) {
        return nodes.getOrDefault(broker, "");
    }
}
