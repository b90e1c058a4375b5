package meridian.worker.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import meridian.base.Bytes;
import meridian.pipeline.Names;
import meridian.pipeline.Progress;
import meridian.pipeline.WorkerApi;
import meridian.worker.common.KafkaClients;
import meridian.worker.common.NodeClient;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Copies the committed rows of a sink from its staging topic to its {@link Target}, and then deletes them from the topic. */
final class Delivery {
    private static final String RULE = "target";
    private static final int RECORD_LENGTH_MAX = 128 << 10;

    private final String part;
    private final String topic;
    private final String rejectsTopic;
    private final KafkaClients kafka;
    private final NodeClient node;
    private final Report report;

    private final Map<TopicPartition, WorkerApi.Position> positions = new HashMap<>();
    private final Map<TopicPartition, Long> rejected = new HashMap<>();

    Delivery(String part, String topic, String rejectsTopic, KafkaClients kafka, NodeClient node, Report report) {
        this.part = part;
        this.topic = topic;
        this.rejectsTopic = rejectsTopic;
        this.kafka = kafka;
        this.node = node;
        this.report = report;
    }

    /** Delivers its share of the partitions. Returns when the job has finished and all their rows are delivered. */
    void run(Target target, Connectors.Share share, BooleanSupplier jobFinished) throws Exception {
        try (KafkaConsumer<byte[], byte[]> consumer = kafka.consumer(topic);
                KafkaProducer<byte[], byte[]> rejects = kafka.producer(Map.of());
                Admin admin = kafka.admin()) {
            List<TopicPartition> partitions = consumer.assignment().stream()
                    .filter(each -> share.has(each.partition()))
                    .toList();
            if (partitions.isEmpty()) {
                return;
            }
            resume(consumer, partitions);
            while (!jobFinished.getAsBoolean() || isBehind(consumer, admin)) {
                ConsumerRecords<byte[], byte[]> messages = consumer.poll(KafkaClients.POLL_TIMEOUT);
                for (TopicPartition partition : messages.partitions()) {
                    WorkerApi.Position from = Objects.requireNonNull(positions.get(partition));
                    long count = rejected.merge(
                            partition, write(target, from, newest(messages.records(partition)), rejects), Long::sum);
                    long offset = consumer.position(partition);
                    WorkerApi.Position to = new WorkerApi.Position(from.mark(), offset + " " + count);
                    node.call(WorkerApi.ADVANCE, new WorkerApi.Advance(from, to.value()));
                    positions.put(partition, to);
                    admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset)));
                }
                publish(partitions.stream().map(consumer::currentLag).toList(), !messages.isEmpty());
            }
        }
    }

    private void resume(KafkaConsumer<?, ?> consumer, List<TopicPartition> partitions) {
        Map<String, String> marks = node.call(WorkerApi.READ_MARKS, true).values();
        consumer.assign(partitions);
        for (TopicPartition partition : partitions) {
            String mark = Names.delivered(topic, partition.partition());
            String value = marks.getOrDefault(mark, WorkerApi.Position.START);
            positions.put(partition, new WorkerApi.Position(mark, value));
            String[] saved = value.split(" ", 2);
            consumer.seek(partition, Long.parseLong(saved[0]));
            rejected.put(partition, Long.valueOf(saved[1]));
        }
    }

    /** The admin client's end includes a transaction whose commit is still being written. */
    private static boolean isBehind(KafkaConsumer<?, ?> consumer, Admin admin)
            throws InterruptedException, ExecutionException {
        return admin
                .listOffsets(consumer.assignment().stream()
                        .collect(Collectors.toMap(each -> each, _ -> OffsetSpec.latest())))
                .all()
                .get()
                .entrySet()
                .stream()
                .anyMatch(
                        end -> consumer.position(end.getKey()) < end.getValue().offset());
    }

    private static List<Target.Change> newest(List<ConsumerRecord<byte[], byte[]>> messages) throws IOException {
        Map<JsonNode, Target.Change> newest = new LinkedHashMap<>();
        for (ConsumerRecord<byte[], byte[]> message : messages) {
            JsonNode key = Extractor.JSON.readTree(message.key());
            newest.put(
                    key,
                    new Target.Change(
                            key,
                            message.value() == null
                                    ? null
                                    : Bytes.wrap(message.value()).toUtf8()));
        }
        return List.copyOf(newest.values());
    }

    private void publish(List<OptionalLong> lags, boolean wrote) {
        report.set(
                part,
                Progress.LAG,
                lags.stream().flatMapToLong(OptionalLong::stream).sum());
        report.set(
                part,
                Progress.REJECTED + RULE,
                rejected.values().stream().mapToLong(Long::longValue).sum());
        if (wrote || lags.stream().allMatch(OptionalLong.of(0)::equals)) {
            report.recovered(part);
        }
    }

    /** Finds the rows that the target rejects by bisection, and returns their number. */
    private long write(
            Target target, WorkerApi.Position from, List<Target.Change> changes, KafkaProducer<byte[], byte[]> rejects)
            throws Exception {
        Optional<String> reason = target.write(from, changes);
        if (reason.isEmpty()) {
            return 0;
        }
        if (changes.size() > 1) {
            return write(target, from, changes.subList(0, changes.size() / 2), rejects)
                    + write(target, from, changes.subList(changes.size() / 2, changes.size()), rejects);
        }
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
        return 1;
    }

    private static String truncate(String text) {
        return text.substring(0, Math.min(text.length(), RECORD_LENGTH_MAX));
    }
}
