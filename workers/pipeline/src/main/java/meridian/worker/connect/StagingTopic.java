package meridian.worker.connect;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongConsumer;
import meridian.base.Bytes;
import meridian.pipeline.Names;
import meridian.pipeline.WorkerApi;
import meridian.pipeline.WriteStamp;
import meridian.worker.common.KafkaClients;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/** Writes a source's records and its position in one Kafka transaction, so that each record is staged once. */
final class StagingTopic implements Staging, AutoCloseable {
    private static final byte[] DELETED = Bytes.utf8("deleted").array();

    private final KafkaClients kafka;
    private final String topic;
    private final LongConsumer onCaughtUp;
    private final Runnable onCommit;
    private final KafkaProducer<byte[], byte[]> producer;
    private final NavigableMap<String, String> state = new ConcurrentSkipListMap<>();
    private final Map<String, String> saved = new HashMap<>();
    private WriteStamp stamp;
    private boolean inTransaction;

    StagingTopic(
            KafkaClients kafka, String topic, WorkerApi.Attempt attempt, LongConsumer onCaughtUp, Runnable onCommit) {
        this.kafka = kafka;
        this.topic = topic;
        this.stamp = new WriteStamp(attempt.writer(), attempt.number(), 0);
        this.onCaughtUp = onCaughtUp;
        this.onCommit = onCommit;
        this.producer = kafka.producer(Map.of(
                "transactional.id",
                topic,
                "transaction.timeout.ms",
                Long.toString(attempt.transactionTimeoutMillis())));
    }

    /** Fences the previous producer, and then reads what it has committed. */
    void recover(Map<String, String> marks) {
        String restored = Names.restoredPosition(topic);
        marks.forEach((key, value) -> {
            if (key.startsWith(restored)) {
                saved.put(key.substring(restored.length()), value);
            }
        });
        producer.initTransactions();
        for (ConsumerRecord<byte[], byte[]> message : kafka.read(Names.position(topic), Integer.MAX_VALUE)) {
            saved.put(
                    Bytes.wrap(message.key()).toUtf8(),
                    Bytes.wrap(message.value()).toUtf8());
            // A source that is retried within one attempt continues its sequence.
            stamp = Optional.ofNullable(message.headers().lastHeader(WriteStamp.HEADER))
                    .flatMap(
                            header -> WriteStamp.find(Bytes.wrap(header.value()).toUtf8()))
                    .filter(last -> last.isAtOrAfter(stamp))
                    .map(WriteStamp::next)
                    .orElse(stamp);
        }
        state.putAll(saved);
    }

    @Override
    public NavigableMap<String, String> state() {
        return state;
    }

    @Override
    public void add(JsonNode record, boolean deleted) {
        send(topic, deleted ? DELETED : null, record.toString());
    }

    @Override
    public void caughtUp(long asOfMillis) {
        onCaughtUp.accept(asOfMillis);
    }

    @Override
    public void commit(String position) {
        state.put(POSITION, position);
        if (inTransaction) {
            // The position is written even if it is unchanged, since its stamp tells a backup which records are
            // committed.
            saved.remove(POSITION);
        }
        state.forEach((key, value) -> {
            if (!value.equals(saved.put(key, value))) {
                send(Names.position(topic), Bytes.utf8(key).array(), value);
            }
        });
        if (inTransaction) {
            producer.commitTransaction();
            inTransaction = false;
            stamp = stamp.next();
        }
        onCommit.run();
    }

    private void send(String to, byte @Nullable [] key, String value) {
        if (!inTransaction) {
            producer.beginTransaction();
            inTransaction = true;
        }
        producer.send(new ProducerRecord<>(
                to,
                0,
                key,
                Bytes.utf8(value).array(),
                List.of(new RecordHeader(
                        WriteStamp.HEADER, Bytes.utf8(stamp.text()).array()))));
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
