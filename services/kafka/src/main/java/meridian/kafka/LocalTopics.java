package meridian.kafka;

import static meridian.server.Refusal.Code.NOT_FOUND;
import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;
import static meridian.server.Refusal.Code.UNKNOWN_OUTCOME;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Poll;
import meridian.cluster.Residencies;
import meridian.cluster.Residency;
import meridian.component.Topics;
import meridian.kafka.broker.BrokerApi;
import meridian.kafka.membership.BrokerMap;
import meridian.server.PortConfig;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** {@link Topics} over the inter-broker port. Its clients are created at their first use. */
public final class LocalTopics implements Topics, AutoCloseable {
    private static final int START_POLLS = 600;
    private static final Duration FIRST_START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Map<String, Object> ADMIN =
            Map.of("request.timeout.ms", 5_000, "default.api.timeout.ms", 15_000);
    private static final Map<String, Object> PRODUCER = Map.of(
            "buffer.memory",
            8 << 20,
            "max.request.size",
            2 << 20,
            "max.block.ms",
            5_000,
            "request.timeout.ms",
            5_000,
            "delivery.timeout.ms",
            15_000,
            "batch.size",
            256 << 10);

    private final PortConfig firstPort;
    private final Runnable onUse;
    private final Residencies residencies;
    private final Supplier<Optional<RunningBroker>> broker;
    private @Nullable Admin admin;
    private @Nullable KafkaProducer<byte[], byte[]> producer;
    private boolean closed;

    LocalTopics(
            Residencies residencies, PortConfig firstPort, Runnable onUse, Supplier<Optional<RunningBroker>> broker) {
        this.firstPort = firstPort;
        this.onUse = onUse;
        this.residencies = residencies;
        this.broker = broker;
    }

    @Override
    public PortConfig loginPort() {
        return new PortConfig(
                new Address(firstPort.listen().host(), firstPort.listen().port() + 1), firstPort.tls());
    }

    @Override
    public boolean start() {
        onUse.run();
        return isRunning();
    }

    @Override
    public boolean isRunning() {
        return broker.get().isPresent();
    }

    @Override
    public Map<String, String> list() {
        return await(admin().listTopics().listings()).stream()
                .collect(Collectors.toMap(
                        TopicListing::name, topic -> topic.topicId().toString()));
    }

    @Override
    public void grow(String topic, int partitions) {
        Residency residency = residencies.of(Topics.id(topic));
        int before = residency.restricts() ? partitions(topic).size() : 0;
        await(admin().createPartitions(Map.of(
                        topic, HomeAssignment.growth(admin(), residency, before, partitions, BrokerMap.REPLICAS_MAX)))
                .all());
    }

    @Override
    public void create(String topic, int partitions, Map<String, String> settings) {
        Future<Void> created = admin().createTopics(
                        List.of(HomeAssignment.newTopic(admin(), topic, partitions, residencies.table())
                                .configs(settings)))
                .all();
        try {
            await(created);
        } catch (Refusal e) {
            if (!(created.state() == Future.State.FAILED && created.exceptionNow() instanceof TopicExistsException)) {
                throw e;
            }
        }
    }

    @Override
    public void delete(Collection<String> topics) {
        await(admin().deleteTopics(topics).all());
    }

    @Override
    public void append(String topic, List<byte[]> values) {
        for (Topics.Receipt receipt : send(
                topic,
                values.stream()
                        .map(value -> new Topics.Entry(Bytes.EMPTY, Bytes.wrap(value), List.of()))
                        .toList())) {
            if (!receipt.error().isEmpty()) {
                throw new Refusal(REFUSED, receipt.error());
            }
        }
    }

    @Override
    public List<Topics.Receipt> send(String topic, List<Topics.Entry> messages) {
        KafkaProducer<byte[], byte[]> open = producer();
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (Topics.Entry each : messages) {
            ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(
                    topic,
                    each.key().isEmpty() ? null : each.key().array(),
                    each.value().array());
            each.headers()
                    .forEach(header -> record.headers()
                            .add(header.name(), Bytes.utf8(header.value()).array()));
            // Otherwise each further message would wait for the same timeout.
            boolean timedOut = !sent.isEmpty()
                    && sent.getLast().state() == Future.State.FAILED
                    && sent.getLast().exceptionNow() instanceof RetriableException;
            sent.add(timedOut ? sent.getLast() : open.send(record));
        }
        return sent.stream().map(LocalTopics::receipt).toList();
    }

    private static Topics.Receipt receipt(Future<RecordMetadata> sent) {
        try {
            RecordMetadata written = await(sent);
            return new Topics.Receipt(written.partition(), written.offset(), "");
        } catch (Refusal e) {
            return Topics.Receipt.failed(e);
        }
    }

    @Override
    public Topics.Fetched fetch(Topics.Fetch request) {
        start();
        return await(running().call(BrokerApi.FETCH, request));
    }

    @Override
    public Map<Integer, Range> ranges(String topic, long sinceMillis) {
        List<TopicPartition> partitions = partitions(topic);
        // The ends are read first, so that the search for the timestamp covers all messages before them.
        Map<TopicPartition, Long> ends = offsets(partitions, OffsetSpec.latest());
        Map<TopicPartition, Long> starts =
                offsets(partitions, sinceMillis > 0 ? OffsetSpec.forTimestamp(sinceMillis) : OffsetSpec.earliest());
        Map<Integer, Range> ranges = new HashMap<>();
        ends.forEach((partition, end) -> {
            long start = starts.getOrDefault(partition, end);
            ranges.put(partition.partition(), new Range(start < 0 ? end : Math.min(start, end), end));
        });
        return ranges;
    }

    @Override
    public Map<Integer, Long> highWatermarks(String topic) {
        return offsets(admin(), partitions(topic), OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED)
                .entrySet()
                .stream()
                .collect(Collectors.toMap(end -> end.getKey().partition(), Map.Entry::getValue));
    }

    @Override
    public Page read(Read request) {
        return await(running().call(BrokerApi.READ_MESSAGES, request));
    }

    private List<TopicPartition> partitions(String topic) {
        return await(admin().describeTopics(List.of(topic)).allTopicNames()).values().stream()
                .flatMap(each -> each.partitions().stream())
                .map(each -> new TopicPartition(topic, each.partition()))
                .toList();
    }

    @Override
    public long lag(String group, String topic) {
        List<TopicPartition> partitions = partitions(topic);
        Map<TopicPartition, Long> positions = offsets(partitions, OffsetSpec.earliest());
        await(admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
                .forEach((partition, committed) ->
                        positions.merge(partition, committed == null ? 0 : committed.offset(), Math::max));
        return offsets(partitions, OffsetSpec.latest()).entrySet().stream()
                .mapToLong(end -> Math.max(0, end.getValue() - positions.getOrDefault(end.getKey(), 0L)))
                .sum();
    }

    @Override
    public long queueDepth(String queue) {
        Map<TopicPartition, Long> depths = new HashMap<>();
        ranges(queue, 0)
                .forEach((partition, range) ->
                        depths.put(new TopicPartition(queue, partition), range.end() - range.start()));
        ListShareGroupOffsetsSpec all = new ListShareGroupOffsetsSpec().topicPartitions(List.copyOf(depths.keySet()));
        // A partition that the group has not begun to read has no lag yet.
        await(admin().listShareGroupOffsets(Map.of(queue, all)).partitionsToOffsetInfo(queue))
                .forEach((partition, position) -> Optional.ofNullable(position)
                        .flatMap(SharePartitionOffsetInfo::lag)
                        .ifPresent(lag -> depths.merge(partition, lag, Math::min)));
        return depths.values().stream().mapToLong(depth -> Math.max(0, depth)).sum();
    }

    private Map<TopicPartition, Long> offsets(List<TopicPartition> partitions, OffsetSpec spec) {
        return offsets(admin(), partitions, spec);
    }

    public static Map<TopicPartition, Long> offsets(Admin admin, List<TopicPartition> partitions, OffsetSpec spec) {
        return offsets(admin, partitions, spec, IsolationLevel.READ_COMMITTED);
    }

    public static Map<TopicPartition, Long> offsets(
            Admin admin, List<TopicPartition> partitions, OffsetSpec spec, IsolationLevel isolation) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        await(admin.listOffsets(
                                partitions.stream().collect(Collectors.toMap(each -> each, _ -> spec)),
                                new ListOffsetsOptions(isolation))
                        .all())
                .forEach((partition, result) -> offsets.put(partition, result.offset()));
        return offsets;
    }

    @Override
    public void abortTransactions(Predicate<String> ids) {
        List<String> open = await(admin().listTransactions(
                                new ListTransactionsOptions().filterStates(List.of(TransactionState.ONGOING)))
                        .all())
                .stream()
                .map(TransactionListing::transactionalId)
                .filter(ids)
                .toList();
        await(admin().fenceProducers(open).all());
    }

    /** Returns the client for administration. Once it exists it uses the other brokers too, so it need not wait for this node's. */
    Admin administration() {
        synchronized (this) {
            if (admin != null) {
                return admin;
            }
        }
        Poll.until(FIRST_START_TIMEOUT, this::start);
        return admin();
    }

    private Admin admin() {
        for (int i = 0; i < START_POLLS && !start() && !Thread.currentThread().isInterrupted(); i++) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        synchronized (this) {
            if (admin == null) {
                admin = Admin.create(settings(ADMIN));
            }
            return admin;
        }
    }

    private synchronized KafkaProducer<byte[], byte[]> producer() {
        Refusal.unless(!closed, UNAVAILABLE, "The node is stopping.");
        if (producer == null) {
            producer = new KafkaProducer<>(settings(PRODUCER), new ByteArraySerializer(), new ByteArraySerializer());
        }
        return producer;
    }

    private RunningBroker running() {
        return broker.get().orElseThrow(LocalTopics::notReady);
    }

    public static Refusal notReady() {
        return new Refusal(UNAVAILABLE, "The Kafka broker of this node is not ready.");
    }

    private Map<String, Object> settings(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(running().client());
        settings.putAll(more);
        return settings;
    }

    public static <T extends @Nullable Object> T await(Future<T> request) {
        try {
            return request.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Refusal(UNKNOWN_OUTCOME, "A request to Kafka was interrupted.", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                throw new Refusal(NOT_FOUND, "A request to Kafka failed: the topic does not exist.", e);
            }
            throw Refusal.wrapping(
                    e,
                    e.getCause() instanceof RetriableException ? UNKNOWN_OUTCOME : REFUSED,
                    "A request to Kafka failed: " + Tasks.messageOf(e));
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        Optional.ofNullable(admin).ifPresent(open -> open.close(Duration.ZERO));
        Optional.ofNullable(producer).ifPresent(open -> open.close(Duration.ZERO));
    }
}
