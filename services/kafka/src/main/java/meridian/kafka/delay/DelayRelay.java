package meridian.kafka.delay;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.base.Clock;
import meridian.kafka.delay.WaitingMessages.Position;
import meridian.kafka.delay.WaitingMessages.Waiting;
import meridian.server.Tasks;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves messages from {@code NAME.delayed} to {@code NAME} when they are due. The nodes share the partitions as members
 * of one consumer group. One transaction moves messages and records which remain, so each arrives exactly once,
 * whenever a node fails.
 */
public final class DelayRelay implements AutoCloseable {
    public static final String DELAYED = ".delayed";
    public static final String DEAD = ".dead";

    /** Header with the reason why a message was dead-lettered. */
    private static final String ERROR = "meridian-error";

    private static final Logger LOG = LoggerFactory.getLogger(DelayRelay.class);
    private static final String GROUP = "meridian-delays";
    private static final Duration POLL_MAX = Duration.ofMillis(500);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
    private static final Duration CLEANING = Duration.ofMinutes(1);

    /** How soon a new queue is noticed. */
    private static final String METADATA_MILLIS = "3000";

    private static final int BATCH = 5_000;

    /** A compressed batch of 1 MB can hold a thousand times as much, and a poll decompresses all that it returns. */
    private static final int RECORDS_PER_POLL = 4;

    /** Memory for waiting messages; the rest are read again when due. */
    private static final long KEPT_BYTES_MAX = 32 << 20;

    /** Memory overhead per message. */
    private static final int OVERHEAD = 256;

    private final Map<String, Object> connection;
    private final String node;
    private final Clock clock;
    private final QueueBreaker breaker;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Map<TopicPartition, WaitingMessages<ProducerRecord<byte[], byte[]>>> partitions = new HashMap<>();
    private final Thread thread = Tasks.platformService("kafka-delays", this::run);
    private long keptBytes;
    private long cleaned;

    private DelayRelay(Map<String, Object> connection, String node, Clock clock) {
        this.connection = connection;
        this.node = node;
        this.clock = clock;
        this.breaker = new QueueBreaker(clock);
    }

    /** @param connection settings for a superuser client */
    public static DelayRelay start(Map<String, Object> connection, String node, Clock clock) {
        DelayRelay relay = new DelayRelay(connection, node, clock);
        relay.thread.start();
        return relay;
    }

    private void run() {
        try {
            do {
                try {
                    relay();
                } catch (KafkaException e) {
                    // Uncommitted work is discarded: the retry resumes from the last commit.
                    LOG.info("Restarting the delay relay after: {}", e.toString());
                }
            } while (!closing.await(RETRY_PAUSE.toNanos(), TimeUnit.NANOSECONDS));
        } catch (InterruptedException _) {
            // Normal shutdown.
        }
    }

    private boolean isOpen() {
        return closing.getCount() > 0 && !Thread.currentThread().isInterrupted();
    }

    private void relay() {
        partitions.clear();
        keptBytes = 0;
        try (KafkaConsumer<byte[], byte[]> consumer =
                        consumer(Map.of("group.id", GROUP, "metadata.max.age.ms", METADATA_MILLIS));
                KafkaConsumer<byte[], byte[]> again = consumer(Map.of());
                KafkaProducer<byte[], byte[]> producer = producer()) {
            producer.initTransactions();
            consumer.subscribe(Pattern.compile(".+" + Pattern.quote(DELAYED)), new Assignment(consumer));
            while (isOpen()) {
                receive(consumer);
                steer(consumer);
                breaker.check(
                        queues(partitions.keySet()),
                        queue -> !again.partitionsFor(target(queue)).isEmpty()
                                && !again.partitionsFor(target(queue) + DEAD).isEmpty());
                partitions.keySet().stream()
                        .filter(each -> breaker.delivers(each.topic()))
                        .collect(Collectors.groupingBy(each -> breaker.transactionOf(each.topic())))
                        .values()
                        .forEach(together -> move(together, consumer, again, producer));
                clean();
            }
        } catch (WakeupException _) {
            // Closed.
        }
    }

    /** Waits until a message is due or arrives, and takes up to a batch of those that have arrived. */
    private void receive(KafkaConsumer<byte[], byte[]> consumer) {
        Duration timeout = untilNextDue();
        for (int count = 0; count < BATCH; count += RECORDS_PER_POLL) {
            ConsumerRecords<byte[], byte[]> records = consumer.poll(count == 0 ? timeout : Duration.ZERO);
            records.forEach(this::take);
            if (records.count() < RECORDS_PER_POLL) {
                return;
            }
        }
    }

    private static Set<String> queues(Set<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    }

    private static String target(String delayed) {
        return delayed.substring(0, delayed.length() - DELAYED.length());
    }

    private KafkaConsumer<byte[], byte[]> consumer(Map<String, String> more) {
        Map<String, Object> settings = new HashMap<>(connection);
        settings.put("enable.auto.commit", "false");
        settings.put("auto.offset.reset", "earliest");
        settings.put("isolation.level", "read_committed");
        settings.put("max.poll.records", RECORDS_PER_POLL);
        settings.put("allow.auto.create.topics", "false");
        settings.putAll(more);
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private KafkaProducer<byte[], byte[]> producer() {
        Map<String, Object> settings = new HashMap<>(connection);
        settings.put("transactional.id", GROUP + "-" + node);
        settings.put("linger.ms", "1");
        // A transaction is refused until the markers of the one before are written, which takes a few milliseconds.
        settings.put("retry.backoff.ms", "2");
        settings.put("batch.size", Integer.toString(1 << 17));
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private Duration untilNextDue() {
        long now = clock.unixMillis();
        return partitions.entrySet().stream()
                .filter(each -> breaker.delivers(each.getKey().topic()))
                .flatMap(each -> each.getValue().nextDue().stream())
                .map(due -> Duration.ofMillis(Math.max(0, due - now)))
                .filter(pause -> pause.compareTo(POLL_MAX) < 0)
                .min(Duration::compareTo)
                .orElse(POLL_MAX);
    }

    private void take(ConsumerRecord<byte[], byte[]> record) {
        var waiting = partitions.get(new TopicPartition(record.topic(), record.partition()));
        if (waiting == null) {
            return;
        }
        Delivery delivery = Delivery.of(record);
        boolean keeps = keptBytes < KEPT_BYTES_MAX;
        if (keeps) {
            keptBytes += bytes(delivery.message);
        }
        waiting.add(
                record.offset(),
                delivery.due,
                bytes(delivery.message),
                keeps ? Optional.of(delivery.message) : Optional.empty());
    }

    /** The outgoing record of a delayed message, and its due time. */
    private record Delivery(long due, ProducerRecord<byte[], byte[]> message) {
        static Delivery of(ConsumerRecord<byte[], byte[]> record) {
            String target = target(record.topic());
            try {
                return new Delivery(DueTime.of(record.headers(), record.timestamp()), copy(record, target));
            } catch (IllegalArgumentException | ArithmeticException e) {
                ProducerRecord<byte[], byte[]> dead = copy(record, target + DEAD);
                dead.headers().add(ERROR, String.valueOf(e.getMessage()).getBytes(StandardCharsets.UTF_8));
                return new Delivery(record.timestamp(), dead);
            }
        }
    }

    private static ProducerRecord<byte[], byte[]> copy(ConsumerRecord<byte[], byte[]> record, String target) {
        Headers headers = new RecordHeaders(record.headers());
        headers.remove(DueTime.AT);
        headers.remove(DueTime.DELAY);
        return new ProducerRecord<>(target, null, null, record.key(), record.value(), headers);
    }

    private static long bytes(ProducerRecord<byte[], byte[]> message) {
        long bytes = (long) OVERHEAD + length(message.key()) + length(message.value());
        for (Header header : message.headers()) {
            bytes += (long) OVERHEAD + header.key().length() + length(header.value());
        }
        return bytes;
    }

    private static int length(byte @Nullable [] content) {
        return content == null ? 0 : content.length;
    }

    /** Pauses a partition whose window is full, and resumes it once its first messages are delivered. */
    private void steer(KafkaConsumer<byte[], byte[]> consumer) {
        Set<TopicPartition> full = new HashSet<>();
        partitions.forEach((partition, waiting) -> {
            if (waiting.isFull()) {
                full.add(partition);
            }
        });
        Set<TopicPartition> paused = consumer.paused();
        consumer.resume(paused.stream().filter(each -> !full.contains(each)).toList());
        consumer.pause(full);
    }

    private void move(
            List<TopicPartition> together,
            KafkaConsumer<byte[], byte[]> consumer,
            KafkaConsumer<byte[], byte[]> again,
            KafkaProducer<byte[], byte[]> producer) {
        Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
        List<ProducerRecord<byte[], byte[]>> due = new ArrayList<>();
        together.forEach(partition -> {
            var waiting = Objects.requireNonNull(partitions.get(partition));
            var taken = waiting.take(clock.unixMillis(), BATCH);
            var oldest = waiting.takeOldest();
            if (!taken.isEmpty() || !oldest.isEmpty()) {
                due.addAll(complete(partition, taken, again));
                due.addAll(toTheEnd(partition, oldest, again));
                Position position = waiting.position();
                positions.put(partition, new OffsetAndMetadata(position.offset(), position.notes()));
            }
        });
        if (due.isEmpty()) {
            return;
        }
        try {
            producer.beginTransaction();
            due.forEach(producer::send);
            producer.sendOffsetsToTransaction(positions, consumer.groupMetadata());
            producer.commitTransaction();
            breaker.succeeded(queues(positions.keySet()));
        } catch (KafkaException e) {
            breaker.failed(queues(positions.keySet()), e);
            throw e;
        }
    }

    private List<ProducerRecord<byte[], byte[]>> toTheEnd(
            TopicPartition partition,
            List<Waiting<ProducerRecord<byte[], byte[]>>> oldest,
            KafkaConsumer<byte[], byte[]> again) {
        List<ProducerRecord<byte[], byte[]>> messages = complete(partition, oldest, again);
        List<ProducerRecord<byte[], byte[]>> moved = new ArrayList<>();
        for (int i = 0; i < messages.size(); i++) {
            ProducerRecord<byte[], byte[]> message = messages.get(i);
            Headers headers = new RecordHeaders(message.headers());
            headers.add(DueTime.AT, Long.toString(oldest.get(i).due()).getBytes(StandardCharsets.US_ASCII));
            moved.add(new ProducerRecord<>(
                    partition.topic(), partition.partition(), null, message.key(), message.value(), headers));
        }
        return moved;
    }

    /** Messages that were not cached are read again, in offset order. */
    private List<ProducerRecord<byte[], byte[]>> complete(
            TopicPartition partition,
            List<Waiting<ProducerRecord<byte[], byte[]>>> taken,
            KafkaConsumer<byte[], byte[]> again) {
        Map<Long, ProducerRecord<byte[], byte[]>> found = read(
                partition,
                taken.stream()
                        .filter(each -> each.message().isEmpty())
                        .map(Waiting::offset)
                        .collect(Collectors.toCollection(TreeSet::new)),
                again);
        return taken.stream()
                .map(each -> each.message()
                        .map(kept -> {
                            keptBytes -= bytes(kept);
                            return kept;
                        })
                        .orElseGet(() -> found.get(each.offset())))
                .toList();
    }

    /** Keeps only the wanted messages, and skips gaps that are longer than a batch. */
    private Map<Long, ProducerRecord<byte[], byte[]>> read(
            TopicPartition partition, NavigableSet<Long> wanted, KafkaConsumer<byte[], byte[]> again) {
        Map<Long, ProducerRecord<byte[], byte[]>> found = new HashMap<>();
        long position = Long.MIN_VALUE;
        while (!wanted.isEmpty()) {
            if (!isOpen()) {
                throw new WakeupException();
            }
            if (wanted.first() > position + BATCH) {
                position = wanted.first();
                again.assign(List.of(partition));
                again.seek(partition, position);
            }
            for (ConsumerRecord<byte[], byte[]> record : again.poll(POLL_MAX)) {
                position = record.offset();
                if (wanted.remove(record.offset())) {
                    found.put(record.offset(), Delivery.of(record).message);
                }
            }
        }
        return found;
    }

    /** The topic has unlimited retention, so delivered messages are deleted here. */
    private void clean() {
        if (clock.unixMillis() - cleaned < CLEANING.toMillis() || partitions.isEmpty()) {
            return;
        }
        cleaned = clock.unixMillis();
        Map<TopicPartition, RecordsToDelete> left = new HashMap<>();
        partitions.forEach((partition, waiting) -> left.put(
                partition, RecordsToDelete.beforeOffset(waiting.position().offset())));
        try (Admin admin = Admin.create(connection)) {
            admin.deleteRecords(left);
        }
    }

    /** Handles partition assignment and revocation. */
    private final class Assignment implements ConsumerRebalanceListener {
        private final KafkaConsumer<byte[], byte[]> consumer;

        Assignment(KafkaConsumer<byte[], byte[]> consumer) {
            this.consumer = consumer;
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> assigned) {
            Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(new HashSet<>(assigned));
            Map<TopicPartition, Long> beginnings = consumer.beginningOffsets(assigned);
            for (TopicPartition partition : assigned) {
                Position position = Optional.ofNullable(committed.get(partition))
                        .map(found -> new Position(found.offset(), found.metadata()))
                        .orElseGet(() -> new Position(beginnings.getOrDefault(partition, 0L), ""));
                WaitingMessages<ProducerRecord<byte[], byte[]>> waiting = WaitingMessages.resume(position);
                partitions.put(partition, waiting);
                consumer.seek(partition, waiting.next());
            }
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> revoked) {
            for (TopicPartition partition : revoked) {
                Optional.ofNullable(partitions.remove(partition))
                        .ifPresent(waiting -> keptBytes -=
                                waiting.kept().mapToLong(DelayRelay::bytes).sum());
            }
        }
    }

    @Override
    public void close() {
        closing.countDown();
        thread.interrupt();
        try {
            thread.join(RETRY_PAUSE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
