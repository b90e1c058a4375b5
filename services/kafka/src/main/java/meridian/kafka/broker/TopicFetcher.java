package meridian.kafka.broker;

import static meridian.server.Refusal.Code.NOT_FOUND;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.component.Header;
import meridian.component.Topics;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/** Serves {@link Topics#fetch} in Kafka's process, as {@link MessageReader} does for the same reason. */
final class TopicFetcher {
    private static final int BATCH_BYTES = 256 << 10;
    private static final int OVERHEAD = 100;
    private static final Duration WAIT = Duration.ofMillis(500);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Executor AFTER_IDLE_TIME =
            CompletableFuture.delayedExecutor(30, TimeUnit.SECONDS, Tasks.VIRTUAL);

    private final Map<String, Object> settings;

    /** By reader. A call takes its consumer out while it uses it. */
    private final Map<String, Parked> parked = new ConcurrentHashMap<>();

    private record Parked(KafkaConsumer<byte[], byte[]> consumer, Topics.Fetch continuation, long since) {}

    TopicFetcher(Map<String, Object> client) {
        settings = MessageReader.consumerSettings(client);
        settings.putAll(Map.of("fetch.max.wait.ms", (int) WAIT.toMillis(), "metadata.max.age.ms", TIMEOUT.toMillis()));
    }

    Topics.Fetched fetch(Topics.Fetch request) {
        Optional<Parked> last = Optional.ofNullable(parked.remove(request.reader()));
        KafkaConsumer<byte[], byte[]> consumer = last.map(Parked::consumer)
                .orElseGet(
                        () -> new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
        try {
            seek(
                    consumer,
                    request,
                    last.filter(each -> each.continuation.equals(request)).isPresent());
            Topics.Fetched fetched = poll(consumer, request);
            park(new Parked(
                    consumer,
                    new Topics.Fetch(request.reader(), request.topic(), fetched.next(), request.lengthMax()),
                    Machine.ticker().nanos()));
            return fetched;
        } catch (RuntimeException e) {
            consumer.close();
            throw e;
        }
    }

    private void park(Parked next) {
        String reader = next.continuation.reader();
        Optional.ofNullable(parked.put(reader, next)).ifPresent(other -> other.consumer.close());
        AFTER_IDLE_TIME.execute(() -> {
            if (parked.remove(reader, next)) {
                next.consumer.close();
            }
        });
    }

    private static void seek(KafkaConsumer<byte[], byte[]> consumer, Topics.Fetch request, boolean continues) {
        Set<TopicPartition> partitions = consumer.partitionsFor(request.topic(), TIMEOUT).stream()
                .map(each -> new TopicPartition(request.topic(), each.partition()))
                .collect(Collectors.toSet());
        if (partitions.isEmpty()) {
            throw new Refusal(NOT_FOUND, "there is no topic \"" + request.topic() + "\"");
        }
        if (!continues || !partitions.equals(consumer.assignment())) {
            consumer.assign(partitions);
            partitions.forEach(each -> consumer.seek(each, request.offsets().getOrDefault(each.partition(), 0L)));
        }
    }

    private static Topics.Fetched poll(KafkaConsumer<byte[], byte[]> consumer, Topics.Fetch request) {
        List<Topics.Entry> entries = new ArrayList<>();
        Map<Integer, Long> next = new HashMap<>(request.offsets());
        int skipped = 0;
        long bytes = 0;
        ConsumerRecords<byte[], byte[]> polled;
        do {
            polled = consumer.poll(bytes == 0 ? WAIT : Duration.ZERO);
            for (ConsumerRecord<byte[], byte[]> record : polled) {
                long length = (long) bytes(record.key()).length()
                        + bytes(record.value()).length()
                        + Stream.of(record.headers().toArray())
                                .mapToLong(each -> OVERHEAD
                                        + each.key().length()
                                        + bytes(each.value()).length())
                                .sum();
                next.put(record.partition(), record.offset() + 1);
                bytes += OVERHEAD + length;
                if (length > request.lengthMax()) {
                    skipped++;
                } else {
                    entries.add(new Topics.Entry(
                            bytes(record.key()),
                            bytes(record.value()),
                            Stream.of(record.headers().toArray())
                                    .map(each -> new Header(
                                            each.key(), bytes(each.value()).toUtf8()))
                                    .toList()));
                }
            }
        } while (!polled.isEmpty() && bytes < BATCH_BYTES);
        return new Topics.Fetched(entries, skipped, next);
    }

    private static Bytes bytes(byte @Nullable [] array) {
        return array == null ? Bytes.EMPTY : Bytes.wrap(array);
    }
}
