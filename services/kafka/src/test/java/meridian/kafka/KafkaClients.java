package meridian.kafka;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import meridian.terminal.ClusterCommands;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

final class KafkaClients {
    static final Duration POLL = Duration.ofMillis(200);

    private KafkaClients() {}

    /** With the messages "1" and "2". */
    static void createTopic(ClusterCommands commands, String name) {
        commands.done("kafka topic create " + name + " --set retention.ms=-1");
        commands.pipe("a:1\nb:2\n", "kafka", "topic", "produce", name, "--key-separator", ":");
    }

    static String read(Map<String, Object> settings, String topic) {
        settings.put("group.id", "office");
        settings.put("auto.offset.reset", "earliest");
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (true) {
                for (ConsumerRecord<String, String> each : consumer.poll(POLL)) {
                    return each.value();
                }
            }
        }
    }

    static KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    static Map<String, Object> settings(int port) {
        return new HashMap<>(Map.of("bootstrap.servers", "127.0.0.1:" + port));
    }
}
