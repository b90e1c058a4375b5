package meridian.kafka.broker;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Machine;
import meridian.server.Refusal;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/** Reads committed messages for a backup. It runs in Kafka's process, as {@link MessageReader} does for the same reason. */
public final class PartitionReader {
    public static final int PAGE_BYTES = 512 << 10;
    private static final int MESSAGE_BYTES_MAX = 32 << 20;
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Map<String, Object> settings;
    private @Nullable KafkaConsumer<byte[], byte[]> consumer;

    /** @param to exclusive */
    public record Range(String topic, int partition, long from, long to) {
        /** Closes the consumer. */
        public static final Range NONE = new Range("", 0, 0, 0);
    }

    PartitionReader(Map<String, Object> client) {
        settings = MessageReader.consumerSettings(client);
    }

    /** The first page of the range. */
    synchronized Messages read(Range range) {
        if (range.equals(Range.NONE)) {
            Optional.ofNullable(consumer).ifPresent(KafkaConsumer::close);
            consumer = null;
            return new Messages("", 0, List.of(), 0);
        }
        if (consumer == null) {
            consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        }
        TopicPartition partition = new TopicPartition(range.topic, range.partition);
        if (!consumer.assignment().contains(partition) || consumer.position(partition, TIMEOUT) != range.from) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, range.from);
        }
        return poll(consumer, partition, range);
    }

    private static Messages poll(KafkaConsumer<byte[], byte[]> consumer, TopicPartition partition, Range range) {
        List<byte[]> page = new ArrayList<>();
        long begin = Machine.ticker().nanos();
        long next = range.from;
        for (int bytes = 0; bytes < PAGE_BYTES && next < range.to; ) {
            Refusal.unless(
                    Machine.ticker().since(begin).compareTo(TIMEOUT) < 0,
                    UNAVAILABLE,
                    "partition " + partition + " is unavailable.");
            for (ConsumerRecord<byte[], byte[]> message : consumer.poll(POLL)) {
                if (message.offset() >= next && message.offset() < range.to) {
                    page.add(Messages.encode(message));
                    bytes += page.getLast().length;
                }
            }
            Refusal.unless(bytes <= MESSAGE_BYTES_MAX, REFUSED, "a message exceeds 32 MiB.");
            next = Math.clamp(consumer.position(partition, TIMEOUT), next, range.to);
        }
        return new Messages(range.topic, range.partition, page, next);
    }
}
