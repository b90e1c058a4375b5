package meridian.kafka.placement;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import meridian.kafka.membership.Rack;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/** Makes one broker the leader and the only replica of each partition that it has, once it is the only controller. */
public record LastBroker(Admin admin, int self) {
    /** Takes the next step, and returns whether there is none left. */
    public boolean takeOver() throws InterruptedException, ExecutionException {
        for (int other : Rack.ofBrokers(admin).get().keySet()) {
            if (other != self) {
                admin.unregisterBroker(other).all().get();
            }
        }
        Set<TopicPartition> leaderless = new HashSet<>();
        Map<TopicPartition, Optional<NewPartitionReassignment>> shared = new HashMap<>();
        for (TopicDescription topic : Decommission.topics(admin)) {
            for (TopicPartitionInfo each : topic.partitions()) {
                TopicPartition partition = new TopicPartition(topic.name(), each.partition());
                if (each.replicas().stream().noneMatch(replica -> replica.id() == self)) {
                    continue;
                }
                if (each.leader() == null || each.leader().id() != self) {
                    leaderless.add(partition);
                } else if (each.replicas().size() > 1) {
                    shared.put(partition, Optional.of(new NewPartitionReassignment(List.of(self))));
                }
            }
        }
        if (!leaderless.isEmpty()) {
            admin.electLeaders(ElectionType.UNCLEAN, leaderless).partitions().get();
        }
        admin.alterPartitionReassignments(shared).all().get();
        return leaderless.isEmpty() && shared.isEmpty();
    }
}
