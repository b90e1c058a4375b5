package meridian.kafka;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.component.Component;
import meridian.terminal.ClusterCommands;
import meridian.terminal.ComponentContract;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class KafkaContractTest extends ComponentContract {
    private static final TopicPartition PARTITION = new TopicPartition("contract", 0);

    @Override
    protected Component<?> component() {
        return new KafkaComponent();
    }

    @Override
    protected String settings() {
        return "kafka: {memory: 384MiB, settings: {replica.lag.time.max.ms: 8000}}";
    }

    @Override
    protected void prepare(ClusterCommands commands) {
        commands.done("kafka topic create contract");
    }

    @Override
    protected Optional<Restricted> restricted() {
        return Optional.of(new Restricted("topics/contract", "topics: {contract: {}}"));
    }

    @Override
    protected boolean refusesOutsideStrictResidency() {
        return false;
    }

    @Override
    protected List<String> grants() {
        return List.of("readwrite contract --on topic");
    }

    @Override
    protected String revocationError() {
        return "AuthorizationException|its login was refused";
    }

    @Override
    protected byte[] oversizedRequest() {
        return ByteBuffer.allocate(Integer.BYTES).putInt(Integer.MAX_VALUE).array();
    }

    @Test
    void a_drain_without_a_spare_broker_keeps_all_replicas() {
        cluster().node(0).cluster().drain(new NodeId("n3"));
        await(
                1,
                () -> cluster().node(0).cluster().nodes(ClusterMember::draining).size());
        await(Set.of(), () -> cluster().node(0).cluster().nodes(ClusterMember::draining));
        assertThat(new ClusterCommands(cluster()).done("kafka topic list")).containsPattern("contract +1 +3");
    }

    /** A write waits for all in-sync replicas. Ten in a row are timed, because one may be slow for another reason. */
    @Test
    void a_simulated_round_trip_delays_replication() {
        Duration roundTrip = Duration.ofMillis(200);
        cluster().delay(2, roundTrip);
        try (Client client = connect(cluster().port(0, "kafka"), Optional.empty())) {
            await(true, () -> IntStream.range(0, 10).allMatch(_ -> writeNanos(client) >= roundTrip.toNanos()));
        } finally {
            cluster().heal(2);
        }
    }

    private static long writeNanos(Client client) {
        long start = System.nanoTime();
        client.write("timed", "value");
        return System.nanoTime() - start;
    }

    /** Kafka's indexes are large sparse files. */
    @Override
    protected boolean hasReplica(int node, String value) {
        Path segment = cluster().dataFolder(node).resolve("kafka/contract-0/" + "0".repeat(20) + ".log");
        return new String(Machine.disk().read(segment), StandardCharsets.ISO_8859_1).contains(value);
    }

    @Override
    protected Client connect(int port, Optional<String> token) {
        Map<String, Object> settings = KafkaClients.settings(token.isPresent() ? port + 1 : port);
        token.ifPresent(secret -> settings.putAll(Map.of(
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "PLAIN",
                "sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"anna\" password=\""
                                + secret + "\";")));
        KafkaProducer<String, String> producer = KafkaClients.producer(settings);
        return new Client() {
            private final Map<String, String> consumed = new HashMap<>();

            @Override
            public void write(String key, String value) {
                try {
                    producer.send(new ProducerRecord<>(PARTITION.topic(), key, value))
                            .get(15, TimeUnit.SECONDS);
                } catch (InterruptedException | ExecutionException | TimeoutException e) {
                    throw new IllegalStateException(
                            e + (wasLoginRefused(producer) ? "; its login was refused" : ""), e);
                }
            }

            @Override
            public Optional<String> read(String key) {
                if (consumed.isEmpty()) {
                    consumeAll(settings, consumed);
                }
                return Optional.ofNullable(consumed.get(key));
            }

            @Override
            public void close() {
                producer.close(Duration.ZERO);
            }
        };
    }

    /** A producer whose connection was closed logs in again, and reports a refusal only in its metrics. */
    private static boolean wasLoginRefused(KafkaProducer<?, ?> producer) {
        return producer.metrics().values().stream()
                .anyMatch(metric -> metric.metricName().name().equals("failed-authentication-total")
                        && (double) metric.metricValue() > 0);
    }

    private static void consumeAll(Map<String, Object> settings, Map<String, String> into) {
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(PARTITION));
            consumer.seekToBeginning(List.of(PARTITION));
            long end = Objects.requireNonNull(
                    consumer.endOffsets(List.of(PARTITION)).get(PARTITION));
            while (consumer.position(PARTITION) < end) {
                consumer.poll(KafkaClients.POLL).forEach(record -> into.put(record.key(), record.value()));
            }
        }
    }
}
