package meridian.worker.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import meridian.base.Bytes;
import meridian.pipeline.Progress;
import meridian.worker.common.KafkaClients;
import meridian.worker.common.NodeClient;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Copies the committed rows of a sink from its staging topic to its {@link Target}, and then deletes them from the topic. */
final class Delivery {
    private static final String RULE = "target";
    private static final int RECORD_LENGTH_MAX = 128 << 10;

    private final String part;
    private final TopicPartition partition;
    private final String rejectsTopic;
    private final KafkaClients kafka;
    private final NodeClient node;
    private final Connectors.Listener listener;
    private long offset;
    private long rejected;

    Delivery(
            String part,
            String topic,
            String rejectsTopic,
            Map<String, String> marks,
            KafkaClients kafka,
            NodeClient node,
            Connectors.Listener listener) {
        this.part = part;
        this.partition = new TopicPartition(topic, 0);
        this.rejectsTopic = rejectsTopic;
        this.kafka = kafka;
        this.node = node;
        this.listener = listener;
        String[] saved = marks.getOrDefault(topic, "0 0").split(" ", 2);
        this.offset = Long.parseLong(saved[0]);
        this.rejected = Long.parseLong(saved[1]);
    }

    /** Returns when the job has finished and all its rows are delivered. */
    void run(Target target, BooleanSupplier jobFinished) throws Exception {
        try (KafkaConsumer<byte[], byte[]> consumer = kafka.consumer(partition.topic());
                KafkaProducer<byte[], byte[]> rejects = kafka.producer(Map.of());
                Admin admin = kafka.admin()) {
            consumer.seek(partition, offset);
            // The admin client's end includes a transaction whose commit is still being written.
            while (!jobFinished.getAsBoolean()
                    || consumer.position(partition)
                            < admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                                    .partitionResult(partition)
                                    .get()
                                    .offset()) {
                Map<JsonNode, Target.Change> newest = new LinkedHashMap<>();
                for (ConsumerRecord<byte[], byte[]> message : consumer.poll(KafkaClients.POLL_TIMEOUT)) {
                    JsonNode key = Extractor.JSON.readTree(message.key());
                    newest.put(
                            key,
                            new Target.Change(
                                    key,
                                    message.value() == null
                                            ? null
                                            : Bytes.wrap(message.value()).toUtf8()));
                }
                if (!newest.isEmpty()) {
                    write(target, List.copyOf(newest.values()), rejects);
                    offset = consumer.position(partition);
                    node.mark(partition.topic(), offset + " " + rejected);
                    admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset)));
                }
                OptionalLong lag = consumer.currentLag(partition);
                lag.ifPresent(rows -> listener.set(part, Progress.LAG, rows));
                listener.set(part, Progress.REJECTED + RULE, rejected);
                if (!newest.isEmpty() || lag.equals(OptionalLong.of(0))) {
                    listener.recovered(part);
                }
            }
        }
    }

    /** Finds the rows that the target rejects by bisection. */
    private void write(Target target, List<Target.Change> changes, KafkaProducer<byte[], byte[]> rejects)
            throws Exception {
        Optional<String> reason = target.write(changes);
        if (reason.isPresent() && changes.size() > 1) {
            write(target, changes.subList(0, changes.size() / 2), rejects);
            write(target, changes.subList(changes.size() / 2, changes.size()), rejects);
        } else if (reason.isPresent()) {
            Target.Change change = changes.getFirst();
            ObjectNode message = Extractor.JSON
                    .createObjectNode()
                    .put("part", part)
                    .put("rule", RULE)
                    .put("reason", reason.get())
                    .put("origin", truncate(change.key().toString()))
                    .put("record", change.row() == null ? null : truncate(change.row()));
            rejects.send(new ProducerRecord<>(
                            rejectsTopic, Bytes.utf8(message.toString()).array()))
                    .get();
            rejected++;
        }
    }

    private static String truncate(String text) {
        return text.substring(0, Math.min(text.length(), RECORD_LENGTH_MAX));
    }
}
