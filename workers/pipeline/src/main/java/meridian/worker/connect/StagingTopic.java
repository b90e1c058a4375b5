package meridian.worker.connect;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import meridian.base.Bytes;
import meridian.pipeline.Names;
import meridian.worker.common.KafkaClients;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** Writes a source's records and its position in one Kafka transaction, so that each record is staged once. */
final class StagingTopic implements Staging, AutoCloseable {
    private static final byte[] DELETED = Bytes.utf8("deleted").array();

    private final KafkaClients kafka;
    private final String topic;
    private final Runnable onAdvance;
    private final Runnable onCommit;
    private final KafkaProducer<byte[], byte[]> producer;
    private final NavigableMap<String, String> state = new ConcurrentSkipListMap<>();
    private final Map<String, String> saved = new HashMap<>();
    private boolean inTransaction;

    StagingTopic(
            KafkaClients kafka, String topic, long transactionTimeoutMillis, Runnable onAdvance, Runnable onCommit) {
        this.kafka = kafka;
        this.topic = topic;
        this.onAdvance = onAdvance;
        this.onCommit = onCommit;
        this.producer = kafka.producer(
                Map.of("transactional.id", topic, "transaction.timeout.ms", Long.toString(transactionTimeoutMillis)));
    }

    /** Fences the previous producer, and then reads what it has committed. */
    void recover() {
        producer.initTransactions();
        kafka.read(Names.position(topic), Integer.MAX_VALUE)
                .forEach(message -> saved.put(
                        Bytes.wrap(message.key()).toUtf8(),
                        Bytes.wrap(message.value()).toUtf8()));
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
    public void commit(String position) {
        commitUnconfirmed(position);
        onAdvance.run();
    }

    @Override
    public void commitUnconfirmed(String position) {
        state.put(POSITION, position);
        state.forEach((key, value) -> {
            if (!value.equals(saved.put(key, value))) {
                send(Names.position(topic), Bytes.utf8(key).array(), value);
            }
        });
        if (inTransaction) {
            producer.commitTransaction();
            inTransaction = false;
        }
        onCommit.run();
    }

    private void send(String to, byte @Nullable [] key, String value) {
        if (!inTransaction) {
            producer.beginTransaction();
            inTransaction = true;
        }
        producer.send(new ProducerRecord<>(to, 0, key, Bytes.utf8(value).array()));
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
