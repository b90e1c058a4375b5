package meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("node")
@Tag("long")
@Timeout(300)
class BrokerRestartTest {
    @Test
    void batches_that_are_sent_again_after_a_restart_are_written_once() throws IOException {
        try (TestCluster cluster = TestCluster.ofSize(1)
                .with(ClusterCommands.REQUIRED)
                .with(new KafkaComponent())
                .start()) {
            new ClusterCommands(cluster).done("kafka topic create orders");
            sendFiveBatches(cluster);
            cluster.restart(0);
            sendFiveBatches(cluster);
        }
    }

    @Test
    void a_single_node_with_a_damaged_metadata_log_starts_only_after_the_loss_is_accepted() {
        try (TestCluster cluster = TestCluster.ofSize(1)
                .with(ClusterCommands.REQUIRED)
                .with(new KafkaComponent())
                .start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            KafkaClients.createTopic(commands, "orders");
            Path log = LogFiles.segments(cluster.dataFolder(0).resolve("kafka/__cluster_metadata-0"))
                    .getLast();
            int batches = LogFiles.batches(log).size();
            commands.done("kafka topic create later");
            cluster.stop();
            LogFiles.flipInBatch(log, batches);
            cluster.start();
            commands.until("status", "kafka +failed .*metadata log is damaged");

            commands.done("kafka accept-loss __cluster_metadata --yes");

            commands.until("status", "kafka +ready");
            assertThat(commands.done("kafka topic list")).doesNotContain("later");
            assertThat(commands.done("kafka topic consume orders")).contains("1", "2");
        }
    }

    private static void sendFiveBatches(TestCluster cluster) throws IOException {
        new ClusterCommands(cluster).until("status", "kafka +ready .* leads 1 ");
        try (RawKafkaClient client = new RawKafkaClient(cluster.port(0, "kafka"))) {
            for (int sequence = 0; sequence < 5; sequence++) {
                assertThat(client.produce("orders", sequence)).isEqualTo("offset " + sequence);
            }
        }
    }
}
