package meridian.bench.kafka;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.BenchFailure;
import meridian.bench.CallObserver;
import meridian.bench.FirstWrite;
import meridian.bench.Protocol;
import meridian.bench.RunningSystem;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Control queries through Kafka's own clients.
 *
 * @param offset of Kafka's port from a system's endpoints
 */
record Kafka(int offset, Ticker ticker) implements Protocol {
    private static final Duration WAIT_MAX = Duration.ofSeconds(5);
    private static final String FIRST = "first";

    Map<String, Object> settings(List<Address> endpoints) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                endpoints.stream()
                        .map(each -> new Address(each.host(), each.port() + offset).toString())
                        .collect(Collectors.joining(","))));
    }

    KafkaProducer<byte[], byte[]> producer(List<Address> endpoints) {
        return new KafkaProducer<>(settings(endpoints), new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Creates the topic, unless it exists. */
    void create(List<Address> endpoints, String topic, int partitions, Map<String, String> configs) {
        try (Admin admin = Admin.create(settings(endpoints))) {
            get(admin.createTopics(
                            List.of(new NewTopic(topic, Optional.of(partitions), Optional.empty()).configs(configs)))
                    .all());
        }
    }

    private static void get(KafkaFuture<?> response) {
        try {
            response.get();
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof TopicExistsException)) {
                throw new BenchFailure("Kafka refused: " + e.getCause(), e);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchFailure("Interrupted.", e);
        }
    }

    @Override
    public void awaitFirstWrite(RunningSystem running) {
        FirstWrite.await(running, running.endpoints().getFirst(), () -> attempt(running.endpoints()), ticker);
    }

    private Optional<String> attempt(List<Address> endpoints) {
        Map<String, Object> settings = settings(endpoints);
        settings.put("max.block.ms", Long.toString(WAIT_MAX.toMillis()));
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            create(endpoints, FIRST, 1, Map.of());
            producer.send(new ProducerRecord<>(FIRST, new byte[1])).get();
            return Optional.empty();
        } catch (ExecutionException | RuntimeException e) {
            return Optional.of(CallObserver.reason(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchFailure("Interrupted.", e);
        }
    }

    /** Each partition has its own; clients find it by themselves. */
    @Override
    public Address leader(List<Address> endpoints) {
        return endpoints.getFirst();
    }
}
