package meridian.kafka;

import static meridian.testkit.Await.await;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The leader of a partition is cut off from the other nodes, but its clients still reach it. */
@Tag("process")
@Timeout(400)
class IsolatedBrokerTest {
    @Test
    void its_clients_move_to_the_new_leader_before_their_metadata_expires() {
        try (TestCluster cluster = TestCluster.inRegions("eu", "us", "ap")
                .with(ClusterCommands.REQUIRED)
                .with(new KafkaComponent())
                .start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.done("kafka topic create orders --partitions 1 --home eu --survive region");
            commands.done("status --wait 120");
            Map<String, Object> settings = KafkaClients.settings(cluster.port(0, "kafka"));
            settings.put("auto.offset.reset", "earliest");
            try (KafkaProducer<String, String> producer = KafkaClients.producer(settings);
                    KafkaConsumer<String, String> consumer =
                            new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.assign(List.of(new TopicPartition("orders", 0)));
                producer.send(new ProducerRecord<>("orders", "before"));
                awaitMessage(consumer, "before");

                cluster.cut(0);
                producer.send(new ProducerRecord<>("orders", "during"));

                awaitMessage(consumer, "during");
            }
        }
    }

    private static void awaitMessage(KafkaConsumer<String, String> consumer, String value) {
        List<String> received = new ArrayList<>();
        await(List.of(value), () -> {
            consumer.poll(KafkaClients.POLL).forEach(message -> received.add(message.value()));
            return received;
        });
    }
}
