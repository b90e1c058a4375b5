package meridian.worker.common;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Creates the worker's own Kafka clients. */
public record KafkaClients(Map<String, String> settings) {
    public static final Map<String, String> PRODUCER =
            Map.of("batch.size", "524288", "max.request.size", "8388608", "buffer.memory", "16777216");

    public static final Duration POLL_TIMEOUT = Duration.ofMillis(200);

    public KafkaProducer<byte[], byte[]> producer(Map<String, String> more) {
        Map<String, Object> all = with(more);
        all.putAll(PRODUCER);
        return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** It reads committed messages from the beginning of all partitions. */
    public KafkaConsumer<byte[], byte[]> consumer(String topic) {
        KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                with(Map.of(
                        "isolation.level",
                        "read_committed",
                        "auto.offset.reset",
                        "earliest",
                        "allow.auto.create.topics",
                        "false",
                        "max.poll.records",
                        "2000")),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        try {
            consumer.assign(consumer.partitionsFor(topic).stream()
                    .map(each -> new TopicPartition(topic, each.partition()))
                    .toList());
            if (consumer.assignment().isEmpty()) {
                throw new PipelineException("Topic \"" + topic + "\" does not exist");
            }
            return consumer;
        } catch (RuntimeException e) {
            consumer.close();
            throw e;
        }
    }

    public Admin admin() {
        return Admin.create(with(Map.of()));
    }

    /** The first messages that the topic has now. */
    public List<ConsumerRecord<byte[], byte[]>> read(String topic, int limit) {
        try (KafkaConsumer<byte[], byte[]> consumer = consumer(topic)) {
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
            List<ConsumerRecord<byte[], byte[]>> messages = new ArrayList<>();
            while (messages.size() < limit
                    && ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                consumer.poll(POLL_TIMEOUT).forEach(messages::add);
            }
            return messages.stream().limit(limit).toList();
        }
    }

    private Map<String, Object> with(Map<String, String> more) {
        Map<String, Object> all = new HashMap<>(settings);
        all.putAll(more);
        return all;
    }
}
