package meridian.chaos.load.kafka;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.chaos.base.Threads;
import meridian.chaos.load.Endpoint;
import meridian.chaos.load.FinalState;
import meridian.chaos.load.Finding;
import meridian.chaos.load.StoreClient;
import meridian.chaos.load.Workload;
import meridian.chaos.load.Workload.Count;
import meridian.chaos.load.WorkloadContext;
import meridian.chaos.load.kafka.TransactionChecker.Outcome;
import meridian.chaos.load.kafka.TransactionChecker.Transaction;
import meridian.testkit.Await;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.check.LogChecker;
import meridian.testkit.check.LogChecker.Read;
import meridian.testkit.check.LogChecker.Sent;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Producers of numbered messages, and a transactional consumer that forwards each to another topic. In the end both
 * topics must hold the sent messages exactly once and in order. On a third topic, several producers commit and abort
 * transactions, while a consumer reads the committed ones.
 */
public final class KafkaWorkload implements Workload {
    private static final List<String> PRODUCERS = List.of("p0", "p1", "p2");
    private static final int PARTITIONS = 3;
    private static final int SENT_MIN = 1000;
    private static final Duration BETWEEN = Duration.ofMillis(2);
    private static final Duration BATCH_TIME = Duration.ofMillis(50);
    private static final Duration BETWEEN_TRANSACTIONS = Duration.ofMillis(200);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(10);
    private static final Duration READY_MAX = Duration.ofMinutes(3);

    private static final String SERVERS = "bootstrap.servers";

    /** Brokers start as soon as this key exists. */
    private static final Bytes USE = Bytes.utf8("meridian/kafka/in-use");

    private final WorkloadContext stage;
    private final String topic;
    private final String next;
    private final String mixed;
    private final Queue<Transaction> transactions = new ConcurrentLinkedQueue<>();
    private final Queue<Read> readMeanwhile = new ConcurrentLinkedQueue<>();
    private final Queue<Sent> sent = new ConcurrentLinkedQueue<>();
    private final Queue<String> steps = new ConcurrentLinkedQueue<>();
    private final CountDownLatch over = new CountDownLatch(1);
    private final CountDownLatch complete = new CountDownLatch(1);
    private final List<Thread> producers = new ArrayList<>();

    /** These retry until the cluster responds, so closing the workload interrupts them. */
    private final List<Thread> retrying = new ArrayList<>();

    public KafkaWorkload(WorkloadContext stage) {
        this.stage = stage;
        this.topic = stage.prefix().replace('/', '-') + "sent";
        this.next = stage.prefix().replace('/', '-') + "passed-on";
        this.mixed = stage.prefix().replace('/', '-') + "transactions";
    }

    @Override
    public String name() {
        return stage.name();
    }

    @Override
    public void start() {
        try (StoreClient client = new StoreClient(stage.endpoints().getFirst())) {
            client.request(new Input.Put(USE, USE), RESPONSE_MAX);
        }
        Await.until("the topics exist", READY_MAX, this::createTopics);
        for (String name : PRODUCERS) {
            producers.add(Thread.ofPlatform().start(() -> produce(name)));
            TransactionalProducer producer =
                    new TransactionalProducer(name, mixed, PARTITIONS, settings(), transactions::add);
            retrying.add(Thread.ofPlatform().start(() -> producer.run(over, stage.thinkTime(BETWEEN_TRANSACTIONS))));
        }
        retrying.add(Thread.ofPlatform().start(this::readCommitted));
        retrying.add(Thread.ofPlatform().start(this::passOn));
    }

    private boolean createTopics() {
        try (Admin admin = Admin.create(settings())) {
            get(admin.createTopics(List.of(topic(topic), topic(next), topic(mixed)))
                    .all());
            return true;
        } catch (KafkaException | TimeoutException e) {
            return e instanceof TopicExistsException;
        }
    }

    private static NewTopic topic(String name) {
        return new NewTopic(name, Optional.of(PARTITIONS), Optional.empty());
    }

    private static <T> T get(KafkaFuture<T> future) throws TimeoutException {
        try {
            return future.get(RESPONSE_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ChaosFailure("Interrupted.", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e);
        }
    }

    /** Every broker serves again, and every partition has all its replicas, those of Kafka's own topics too. */
    @Override
    public void awaitReplicas() {
        Await.until("all replicas are in sync", READY_MAX, () -> {
            try {
                for (String broker : String.valueOf(settings().get(SERVERS)).split(",", -1)) {
                    requireInSync(broker);
                }
                return true;
            } catch (KafkaException | TimeoutException _) {
                // Each attempt opens new connections, which takes CPU time from the broker that is starting.
                stage.think(BATCH_TIME);
                return false;
            }
        });
    }

    /** A killed broker stays registered for a while, but does not respond. */
    private void requireInSync(String broker) throws TimeoutException {
        Map<String, Object> settings = settings();
        settings.put(SERVERS, broker);
        try (Admin admin = Admin.create(settings)) {
            Collection<String> names = get(
                    admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
            if (!get(admin.describeTopics(names).allTopicNames()).values().stream()
                    .allMatch(KafkaWorkload::isInSync)) {
                throw new TimeoutException("not yet");
            }
        }
    }

    private static boolean isInSync(TopicDescription topic) {
        return topic.partitions().stream()
                .allMatch(each -> each.isr().size() == each.replicas().size());
    }

    public static Map<String, Object> clientSettings(List<Endpoint> endpoints) {
        Map<String, Object> settings = new HashMap<>();
        settings.put(
                SERVERS,
                endpoints.stream().map(each -> each.port("kafka").toString()).collect(Collectors.joining(",")));
        endpoints
                .getFirst()
                .certificates()
                .ifPresent(folder -> settings.putAll(Map.of(
                        "security.protocol",
                        "SSL",
                        "ssl.truststore.type",
                        "PEM",
                        "ssl.truststore.certificates",
                        Folders.read(folder.resolve("nodes-authority.crt")),
                        "ssl.keystore.type",
                        "PEM",
                        "ssl.keystore.certificate.chain",
                        Folders.read(folder.resolve("client-root.crt")),
                        "ssl.keystore.key",
                        Folders.read(folder.resolve("client-root.key")))));
        return settings;
    }

    private Map<String, Object> settings() {
        Map<String, Object> settings = clientSettings(stage.endpoints());
        settings.put("default.api.timeout.ms", Long.toString(RESPONSE_MAX.toMillis()));
        settings.put("request.timeout.ms", Long.toString(RESPONSE_MAX.toMillis()));
        return settings;
    }

    /** Zero at the usual rate. Without it a lower rate would make requests and transactions smaller, but not fewer. */
    private Duration batchTime() {
        return stage.thinkTime(BATCH_TIME).minus(BATCH_TIME);
    }

    /** Each message has its number as its value. */
    private void produce(String name) {
        Map<String, Object> settings = settings();
        settings.put("delivery.timeout.ms", Long.toString(READY_MAX.toMillis()));
        if (batchTime().isPositive()) {
            settings.put("linger.ms", Long.toString(batchTime().toMillis()));
        }
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (long i = 0; !over.await(stage.thinkTime(BETWEEN).toNanos(), TimeUnit.NANOSECONDS); i++) {
                long number = i;
                int partition = (int) (i % PARTITIONS);
                producer.send(
                        new ProducerRecord<>(topic, partition, name, Long.toString(i)),
                        (where, problem) -> sent.add(new Sent(
                                name,
                                number,
                                partition,
                                problem == null ? OptionalLong.of(where.offset()) : OptionalLong.empty())));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Until all messages have been forwarded. */
    private void passOn() {
        boolean done = false;
        while (!done) {
            Map<String, Object> consuming = reading();
            consuming.put("group.id", next);
            consuming.put("auto.offset.reset", "earliest");
            // A transaction can take a second. With the default of 500 messages in each, it would never catch up with
            // the producers.
            consuming.put("max.poll.records", "20000");
            Map<String, Object> producing = settings();
            producing.put("transactional.id", next);
            try (KafkaConsumer<String, String> consumer =
                            new KafkaConsumer<>(consuming, new StringDeserializer(), new StringDeserializer());
                    KafkaProducer<String, String> producer =
                            new KafkaProducer<>(producing, new StringSerializer(), new StringSerializer())) {
                producer.initTransactions();
                consumer.subscribe(List.of(topic));
                while (!done) {
                    ConsumerRecords<String, String> records = consumer.poll(POLL);
                    if (!records.isEmpty()) {
                        passOn(records, consumer, producer);
                        LockSupport.parkNanos(batchTime().toNanos());
                    }
                    done = complete.getCount() == 0
                            && records.isEmpty()
                            && consumer.assignment().size() == PARTITIONS
                            && isAtEnd(consumer);
                }
            } catch (KafkaException e) {
                // Uncommitted work is discarded: the retry resumes from the last commit.
                steps.add(stage.timeline().now() + " begins again after " + e);
                done = Thread.currentThread().isInterrupted();
            }
        }
    }

    private void passOn(
            ConsumerRecords<String, String> records,
            KafkaConsumer<String, String> consumer,
            KafkaProducer<String, String> producer) {
        producer.beginTransaction();
        Map<TopicPartition, OffsetAndMetadata> reached = new HashMap<>();
        for (ConsumerRecord<String, String> each : records) {
            producer.send(new ProducerRecord<>(next, each.partition(), each.key(), each.value()));
            reached.put(new TopicPartition(each.topic(), each.partition()), new OffsetAndMetadata(each.offset() + 1));
        }
        producer.sendOffsetsToTransaction(reached, consumer.groupMetadata());
        producer.commitTransaction();
        steps.add(stage.timeline().now() + " passed on, up to " + reached);
    }

    /** Sees the transactions while they are open, and while leaders change. */
    private void readCommitted() {
        Map<String, Object> settings = reading();
        settings.put("auto.offset.reset", "earliest");
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partitionsOf(mixed));
            while (over.getCount() > 0 && !Thread.currentThread().isInterrupted()) {
                try {
                    consumer.poll(POLL).forEach(each -> readMeanwhile.add(readOf(each)));
                } catch (KafkaException e) {
                    steps.add(stage.timeline().now() + " failed to read transactions: " + e);
                    stage.think(POLL);
                }
            }
        }
    }

    private static List<TopicPartition> partitionsOf(String topic) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(i -> new TopicPartition(topic, i))
                .toList();
    }

    private static Read readOf(ConsumerRecord<String, String> message) {
        return new Read(message.partition(), message.offset(), message.key(), Long.parseLong(message.value()));
    }

    private static boolean isAtEnd(KafkaConsumer<String, String> consumer) {
        return hasReached(consumer, consumer.endOffsets(consumer.assignment()));
    }

    private static boolean hasReached(KafkaConsumer<String, String> consumer, Map<TopicPartition, Long> offsets) {
        return offsets.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
    }

    private Map<String, Object> reading() {
        Map<String, Object> settings = settings();
        settings.put("isolation.level", "read_committed");
        settings.put("enable.auto.commit", "false");
        return settings;
    }

    @Override
    public void stop() {
        over.countDown();
        Threads.join(producers);
        complete.countDown();
        Threads.join(retrying);
    }

    @Override
    public Count count() {
        long known = sent.stream().filter(each -> each.offset().isPresent()).count();
        return new Count(known, sent.size() - known);
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        List<Finding> findings = new ArrayList<>(check(sent, read(topic), read(next)));
        findings.add(checkTransactions(transactions, readMeanwhile, read(mixed)));
        return findings;
    }

    static Finding checkTransactions(Collection<Transaction> all, Collection<Read> meanwhile, List<Read> inTheEnd) {
        return Finding.of("committed transactions are whole, and aborted ones are never read", () -> {
            for (Outcome needed : List.of(Outcome.COMMITTED, Outcome.ABORTED)) {
                Finding.require(
                        all.stream().anyMatch(each -> each.outcome() == needed), "no transaction was %s", needed);
            }
            content(TransactionChecker.problems(all, PARTITIONS, meanwhile, inTheEnd));
        });
    }

    static List<Finding> check(Collection<Sent> sent, List<Read> there, List<Read> passedOn) {
        long acknowledged =
                sent.stream().filter(each -> each.offset().isPresent()).count();
        List<Sent> toPassOn = there.stream()
                .map(each -> new Sent(each.producer(), each.number(), each.partition(), OptionalLong.empty()))
                .toList();
        return List.of(
                Finding.of("acknowledged messages are present, once and in order", () -> {
                    Finding.require(acknowledged >= SENT_MIN, "only %d messages were sent", acknowledged);
                    content(LogChecker.problems(sent, there));
                }),
                Finding.of("each message was forwarded once and in order", () -> {
                    content(LogChecker.problems(toPassOn, passedOn));
                    Finding.require(
                            passedOn.size() == there.size(), "%d of %d were forwarded", passedOn.size(), there.size());
                }));
    }

    private static void content(List<String> problems) {
        Finding.require(
                problems.isEmpty(),
                "%d problems, the first: %s",
                problems.size(),
                problems.stream().findFirst().orElse(""));
    }

    private List<Read> read(String from) {
        List<TopicPartition> partitions = partitionsOf(from);
        List<Read> read = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(reading(), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            // A request for offsets waits behind the consumer's pending fetch, for up to half a second. So not every
            // poll may send one.
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            long start = Machine.ticker().nanos();
            while (!hasReached(consumer, ends) || !isAtEnd(consumer)) {
                if (Machine.ticker().since(start).compareTo(READY_MAX) > 0) {
                    throw new ChaosFailure(
                            "Read only " + read.size() + " messages of the partitions that end at " + ends);
                }
                for (ConsumerRecord<String, String> each : consumer.poll(POLL)) {
                    read.add(readOf(each));
                }
            }
        }
        return read;
    }

    @Override
    public void save(Path folder) {
        Folders.write(
                folder.resolve(name() + ".txt"),
                Finding.lines(steps) + Finding.lines(sent) + Finding.lines(transactions));
    }

    @Override
    public void close() {
        over.countDown();
        complete.countDown();
        retrying.forEach(Thread::interrupt);
    }
}
