package meridian.bench.kafka;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.LocalTraffic;
import meridian.bench.Traffic;
import meridian.bench.Workload;
import meridian.bench.report.Measure;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Messages at a fixed rate, each with its due time. Measures how late a consumer gets them.
 *
 * @param delays whether the system supports delayed messages; otherwise they are due when sent
 */
record DelayWorkload(Measure measure, Kafka kafka, boolean delays) implements Workload {
    private static final String QUEUE = "jobs";
    private static final long NANOS_BETWEEN = 100_000;
    private static final Duration DELAY = Duration.ofSeconds(1);
    private static final Duration POLL = Duration.ofMillis(5);
    private static final int BYTES = 100;

    /** A system that cannot keep up shows a lower rate, and leaves little to the next measure. */
    private static final int UNDER_WAY_MAX = 30_000;

    @Override
    public Traffic begin(List<Address> endpoints, Ticker ticker) {
        List.of("", ".dead", ".delayed").forEach(ending -> kafka.create(endpoints, QUEUE + ending, 1, Map.of()));
        return new LocalTraffic("bench-delays", ticker) {
            @Override
            protected void go() {
                try (KafkaProducer<byte[], byte[]> producer = kafka.producer(endpoints);
                        KafkaConsumer<byte[], byte[]> consumer = consumer(endpoints)) {
                    long next = now();
                    int underWay = 0;
                    while (isWanted()) {
                        for (; next < now(); next += NANOS_BETWEEN) {
                            if (underWay < UNDER_WAY_MAX) {
                                producer.send(message(now()));
                                underWay++;
                            }
                        }
                        for (ConsumerRecord<byte[], byte[]> each : consumer.poll(POLL)) {
                            ended(Math.min(now(), ByteBuffer.wrap(each.value()).getLong()), 1);
                            underWay--;
                        }
                    }
                }
            }
        }.start();
    }

    private KafkaConsumer<byte[], byte[]> consumer(List<Address> endpoints) {
        Map<String, Object> settings = kafka.settings(endpoints);
        settings.put("isolation.level", "read_committed");
        KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        TopicPartition only = new TopicPartition(QUEUE, 0);
        consumer.assign(List.of(only));
        consumer.seek(only, consumer.position(only));
        return consumer;
    }

    private ProducerRecord<byte[], byte[]> message(long now) {
        byte[] due = ByteBuffer.allocate(BYTES)
                .putLong(delays ? now + DELAY.toNanos() : now)
                .array();
        ProducerRecord<byte[], byte[]> message = new ProducerRecord<>(delays ? QUEUE + ".delayed" : QUEUE, due);
        message.headers().add("meridian-delay", (DELAY.toMillis() + "ms").getBytes(StandardCharsets.US_ASCII));
        return message;
    }
}
