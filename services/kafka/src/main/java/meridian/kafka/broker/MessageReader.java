package meridian.kafka.broker;

import static meridian.server.Refusal.Code.BUSY;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.component.Topics;
import meridian.server.Refusal;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/** Serves {@link Topics#read} in Kafka's process, because a small compressed batch can take much memory. */
public final class MessageReader {
    private static final int PAGE_CHARACTERS = 1 << 20;
    private static final int MESSAGE_OVERHEAD = 100;
    private static final int HEADERS_MAX = 100;
    private static final Duration PAGE_TIME = Duration.ofMillis(500);
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(20);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private final Map<String, Object> settings;
    private final ReentrantLock lock = new ReentrantLock(true);

    /** It is kept, with what it has fetched, while the same read continues. */
    private @Nullable KafkaConsumer<byte[], byte[]> consumer;

    private Topics.@Nullable Read continuation;

    MessageReader(Map<String, Object> client) {
        this.settings = consumerSettings(client);
    }

    /** One record per poll, so that only one is decompressed at a time. */
    public static Map<String, Object> consumerSettings(Map<String, Object> client) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.putAll(Map.of(
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest",
                "allow.auto.create.topics",
                false,
                "enable.metrics.push",
                false,
                "max.poll.records",
                1,
                "fetch.max.bytes",
                2 << 20,
                "fetch.max.wait.ms",
                10));
        return settings;
    }

    Topics.Page read(Topics.Read request) throws InterruptedException {
        if (!lock.tryLock(REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new Refusal(BUSY, "too many topics are being read; try again");
        }
        try {
            if (consumer == null || !request.equals(continuation)) {
                release();
                consumer = open(request);
            }
            continuation = null;
            Topics.Page page = read(consumer, request);
            continuation = new Topics.Read(request.topic(), page.remaining(), request.search(), request.lengthMax());
            if (page.remaining().isEmpty()) {
                release();
            }
            return page;
        } finally {
            lock.unlock();
        }
    }

    private KafkaConsumer<byte[], byte[]> open(Topics.Read request) {
        KafkaConsumer<byte[], byte[]> opened =
                new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        opened.assign(request.ranges().keySet().stream()
                .map(number -> new TopicPartition(request.topic(), number))
                .toList());
        request.ranges()
                .forEach((number, range) -> opened.seek(new TopicPartition(request.topic(), number), range.start()));
        return opened;
    }

    private void release() {
        Optional.ofNullable(consumer).ifPresent(KafkaConsumer::close);
        consumer = null;
    }

    private static Topics.Page read(KafkaConsumer<byte[], byte[]> consumer, Topics.Read request) {
        Pattern search =
                Pattern.compile(request.search(), Pattern.LITERAL | Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
        List<Topics.Message> messages = new ArrayList<>();
        long start = Machine.ticker().nanos();
        Map<Integer, Topics.Range> remaining = remaining(consumer, request);
        for (long size = 0;
                !remaining.isEmpty()
                        && size < PAGE_CHARACTERS
                        && Machine.ticker().since(start).compareTo(PAGE_TIME) < 0; ) {
            boolean beforeEnd = false;
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL_TIMEOUT)) {
                long end = Objects.requireNonNull(remaining.get(record.partition()))
                        .end();
                beforeEnd = record.offset() + 1 < end;
                if (record.offset() < end
                        && (request.search().isEmpty()
                                || contains(record.key(), search)
                                || contains(record.value(), search))) {
                    Decoder decoder = new Decoder(request.lengthMax());
                    messages.add(decoder.decode(record));
                    size += MESSAGE_OVERHEAD + request.lengthMax() - decoder.left;
                }
            }
            remaining = beforeEnd ? remaining : remaining(consumer, request);
        }
        return new Topics.Page(messages, remaining(consumer, request));
    }

    /** It also pauses the partitions that have been read. */
    private static Map<Integer, Topics.Range> remaining(KafkaConsumer<byte[], byte[]> consumer, Topics.Read request) {
        Map<Integer, Topics.Range> remaining = new HashMap<>();
        request.ranges().forEach((number, range) -> {
            TopicPartition partition = new TopicPartition(request.topic(), number);
            long position = consumer.position(partition, REQUEST_TIMEOUT);
            if (position < range.end()) {
                remaining.put(number, new Topics.Range(position, range.end()));
            } else {
                consumer.pause(List.of(partition));
            }
        });
        return remaining;
    }

    private static boolean contains(byte @Nullable [] bytes, Pattern search) {
        return bytes != null
                && search.matcher(new String(bytes, 0, Math.min(bytes.length, PAGE_CHARACTERS), StandardCharsets.UTF_8))
                        .find();
    }

    /** Decodes the first bytes of one message. */
    private static final class Decoder {
        private int left;
        private boolean truncated;

        Decoder(int lengthMax) {
            left = lengthMax;
        }

        Topics.Message decode(ConsumerRecord<byte[], byte[]> record) {
            String key = record.key() == null ? null : text(record.key());
            String value = record.value() == null ? null : text(record.value());
            Map<String, String> headers = new LinkedHashMap<>();
            for (Header header : record.headers()) {
                if (headers.size() < HEADERS_MAX) {
                    headers.put(
                            text(Bytes.utf8(header.key()).array()), header.value() == null ? "" : text(header.value()));
                }
            }
            return new Topics.Message(
                    record.partition(), record.offset(), record.timestamp(), key, value, headers, truncated);
        }

        private String text(byte[] bytes) {
            int length = Math.min(bytes.length, left);
            left -= length;
            truncated |= length < bytes.length;
            return new String(bytes, 0, length, StandardCharsets.UTF_8);
        }
    }
}
