package meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import meridian.kafka.placement.Decommission;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("node")
@Tag("long")
@Timeout(600)
class ClusterGrowthTest {
    @Test
    void topics_get_three_replicas_unless_their_owner_chose_one() throws Exception {
        try (TestCluster cluster = TestCluster.ofSize(1)
                .with(ClusterCommands.REQUIRED)
                .with(new KafkaComponent())
                .start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            KafkaClients.createTopic(commands, "old");
            commands.done("kafka topic consume old --group office");
            commands.done("kafka topic create single --survive none");

            cluster.add();
            cluster.add();
            commands.done("status --wait 300");
            commands.done("kafka topic create new");

            try (Admin admin = Admin.create(KafkaClients.settings(cluster.port(0, "kafka")))) {
                for (TopicDescription topic : Decommission.topics(admin)) {
                    boolean single = topic.name().equals("single");
                    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
                    assertThat(topic.partitions())
                            .as(topic.name())
                            .allMatch(each -> each.isr().size() == (single ? 1 : 3));
                    assertThat(admin.describeConfigs(List.of(resource))
                                    .all()
                                    .get()
                                    .values())
                            .extracting(
                                    config -> config.get("min.insync.replicas").value())
                            .containsExactly(single ? "1" : "2");
                }
            }

            cluster.kill(0);
            Await.until(
                    "the partitions of the single replica are reported",
                    () -> cluster.node(1).report().status().toString().contains("Kafka has offline partitions"));
        }
    }
}
