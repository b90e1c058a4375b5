package meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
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

    private static void sendFiveBatches(TestCluster cluster) throws IOException {
        new ClusterCommands(cluster).until("status", "kafka +ready .* leads 1 ");
        try (RawKafkaClient client = new RawKafkaClient(cluster.port(0, "kafka"))) {
            for (int sequence = 0; sequence < 5; sequence++) {
                assertThat(client.produce("orders", sequence)).isEqualTo("offset " + sequence);
            }
        }
    }
}
