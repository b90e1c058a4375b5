package meridian.kafka.feed;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Timestamp;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.component.Topics;
import meridian.kafka.HomeAssignment;
import meridian.kafka.security.BrokerContext;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.spaces.Spaces;
import meridian.store.Outbox;
import meridian.store.feed.FeedStore;
import meridian.store.feed.FeedStore.Change;
import meridian.store.feed.FeedStore.Kind;
import meridian.store.feed.FeedStore.Page;
import meridian.store.feed.FeedStore.Query;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the changes of a source to Kafka. Messages and their last revision are committed in one transaction, and a new
 * sender fences the previous one, so each change is sent exactly once.
 */
final class Feed implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Feed.class);
    /** More than any value of the store. */
    private static final String MESSAGE_BYTES_MAX = Integer.toString(15 << 20);

    private static final String VALUE_DROPPED = "The message is too large for this topic too, and was dropped.";
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    /** A quiet feed stores its position after so many revisions, which are a minute, so that a compaction does not pass it. */
    private static final long QUIET_REVISIONS = Timestamp.of(60_000, 0).bits();

    private final Source source;
    private final FeedStore store;
    private final Map<String, Object> connection;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread = Tasks.platformService("kafka-feed", this::run);
    private final Set<String> existingTopics = new HashSet<>();

    /** Why a topic refused the message of a change. The changes here have no values. */
    private final Map<Change, String> rejected = new ConcurrentHashMap<>();

    /** The position that this sender has last stored. */
    private long committed;

    private Feed(Source source, FeedStore store, Map<String, Object> connection) {
        this.source = source;
        this.store = store;
        this.connection = connection;
    }

    /** @param connection settings for a superuser client */
    static Feed start(Source source, FeedStore store, Map<String, Object> connection) {
        Feed feed = new Feed(source, store, connection);
        feed.thread.start();
        return feed;
    }

    private static ResidencyTable residencies() {
        return BrokerContext.current().residencies();
    }

    private boolean isOpen() {
        return closing.getCount() > 0;
    }

    private void run() {
        try {
            do {
                try (Admin admin = Admin.create(connection);
                        KafkaProducer<byte[], byte[]> producer = producer()) {
                    existingTopics.clear();
                    create(admin, source.topic());
                    producer.initTransactions();
                    feed(admin, producer);
                } catch (KafkaException | ExecutionException | Refusal e) {
                    // Uncommitted work is discarded: the retry resumes from the last commit.
                    LOG.warn("Feed {} failed; retrying in 1 s: {}", source.name(), e.toString());
                }
            } while (!closing.await(RETRY_PAUSE.toNanos(), TimeUnit.NANOSECONDS));
        } catch (InterruptedException _) {
            // Normal shutdown.
        }
    }

    private KafkaProducer<byte[], byte[]> producer() {
        Map<String, Object> settings = new HashMap<>(connection);
        settings.put("transactional.id", Feeds.GROUP_PREFIX + source.name());
        settings.put("max.block.ms", "10000");
        settings.put("linger.ms", "1");
        settings.put("max.request.size", MESSAGE_BYTES_MAX);
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private static void create(Admin admin, String topic) throws InterruptedException, ExecutionException {
        try {
            NewTopic wanted = residencies().of(Topics.id(topic)).restricts()
                    ? HomeAssignment.newTopic(admin, topic, 1, residencies())
                    : new NewTopic(topic, Optional.empty(), Optional.empty());
            admin.createTopics(List.of(wanted.configs(Map.of("max.message.bytes", MESSAGE_BYTES_MAX))))
                    .all()
                    .get();
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof TopicExistsException)) {
                throw e;
            }
        }
    }

    /** The last sent revision is stored as the offset of the first partition of the source's topic. */
    private TopicPartition progress() {
        return new TopicPartition(source.topic(), 0);
    }

    private long position(Admin admin) throws InterruptedException, ExecutionException {
        String group = Feeds.GROUP_PREFIX + source.name();
        return Optional.ofNullable(
                        admin.listConsumerGroupOffsets(group, new ListConsumerGroupOffsetsOptions().requireStable(true))
                                .partitionsToOffsetAndMetadata()
                                .get()
                                .get(progress()))
                .map(OffsetAndMetadata::offset)
                .orElse(0L);
    }

    private void feed(Admin admin, KafkaProducer<byte[], byte[]> producer)
            throws InterruptedException, ExecutionException {
        long reached = position(admin);
        // Keys that are deleted once sent still exist until then, regardless of compaction.
        boolean readKeys = reached == 0 || source.isConsumed();
        while (isOpen()) {
            if (readKeys) {
                reached = source.isConsumed() ? sendWaiting(admin, producer, reached) : sendState(admin, producer);
            }
            Page page = store.read(new Query(
                    source.space(), source.isConsumed() ? Kind.WATCH_PUTS : Kind.WATCH_ALL, source.range(), reached));
            readKeys = page.incomplete();
            if (readKeys) {
                LOG.warn(
                        "Changes for feed {} were compacted before they were sent; sending the current keys",
                        source.name());
            } else if (!page.changes().isEmpty()
                    || (!source.isConsumed() && page.revision() - committed > QUIET_REVISIONS)) {
                send(admin, producer, page, reached);
            }
            reached = page.isNextLarge() ? sendRevision(admin, producer, page.revision() + 1) : page.revision();
        }
    }

    /** Sends a revision with very many changes, and returns it. One transaction for all of them could time out, so each page has its own. */
    private long sendRevision(Admin admin, KafkaProducer<byte[], byte[]> producer, long revision)
            throws InterruptedException, ExecutionException {
        KeyRange rest = source.range();
        while (true) {
            Page page = store.read(new Query(source.space(), Kind.IN_REVISION, rest, revision));
            producer.beginTransaction();
            produce(admin, producer, page.changes());
            commit(producer, page.incomplete() ? revision - 1 : revision);
            if (!page.incomplete()) {
                return revision;
            }
            rest = new KeyRange(page.changes().getLast().key().successor(), rest.end());
        }
    }

    /** Sends keys that are deleted when they are sent, in the order of their revisions. Returns the revision that it reached. */
    private long sendWaiting(Admin admin, KafkaProducer<byte[], byte[]> producer, long reached)
            throws InterruptedException, ExecutionException {
        Page page;
        do {
            page = store.read(new Query(source.space(), Kind.BY_REVISION, source.range(), 0));
            send(admin, producer, page, reached);
        } while (page.incomplete());
        return page.revision();
    }

    /** Sends all keys as they are at one revision, which it returns. */
    private long sendState(Admin admin, KafkaProducer<byte[], byte[]> producer)
            throws InterruptedException, ExecutionException {
        producer.beginTransaction();
        Page page = store.read(new Query(source.space(), Kind.BY_KEY, source.range(), 0));
        produce(admin, producer, page.changes());
        while (page.incomplete()) {
            KeyRange rest = new KeyRange(
                    page.changes().getLast().key().successor(), source.range().end());
            page = store.read(new Query(source.space(), Kind.BY_KEY, rest, page.revision()));
            produce(admin, producer, page.changes());
        }
        commit(producer, page.revision());
        return page.revision();
    }

    /** @param reached changes up to this revision have been sent, although their keys may not have been deleted */
    private void send(Admin admin, KafkaProducer<byte[], byte[]> producer, Page page, long reached)
            throws InterruptedException, ExecutionException {
        if (page.revision() > reached) {
            producer.beginTransaction();
            produce(
                    admin,
                    producer,
                    page.changes().stream()
                            .filter(each -> each.revision() > reached)
                            .toList());
            commit(producer, page.revision());
        }
        if (source.isConsumed()) {
            store.delete(new FeedStore.Deletion(
                    source.space(),
                    page.changes().stream().map(Change::withoutValue).toList()));
        }
    }

    /** A message that a topic refuses aborts the transaction. The next attempt sends it to the dead-letter topic. */
    private void produce(Admin admin, KafkaProducer<byte[], byte[]> producer, List<Change> changes)
            throws InterruptedException, ExecutionException {
        for (Change change : changes) {
            Optional<ProducerRecord<byte[], byte[]>> message = source.message(change);
            if (message.isPresent()) {
                producer.send(route(admin, change, message.get()), (_, error) -> {
                    if (error instanceof RecordTooLargeException || error instanceof InvalidRecordException) {
                        rejected.merge(
                                change.withoutValue(), String.valueOf(error.getMessage()), (_, _) -> VALUE_DROPPED);
                    }
                });
            }
        }
    }

    private ProducerRecord<byte[], byte[]> route(Admin admin, Change change, ProducerRecord<byte[], byte[]> message)
            throws InterruptedException, ExecutionException {
        ResourceId space = Spaces.id(source.space());
        String error = exists(admin, message.topic())
                ? residencies()
                        .exportRefusal(space, Topics.id(message.topic()))
                        .orElse(rejected.get(change.withoutValue()))
                : "The topic does not exist.";
        if (error == null) {
            return message;
        }
        String deadLetters =
                residencies().of(space).restricts() ? Outbox.unsentTopic(source.space()) : Source.Sent.UNSENT;
        if (!exists(admin, deadLetters)) {
            create(admin, deadLetters);
        }
        boolean dropValue = VALUE_DROPPED.equals(rejected.get(change.withoutValue()));
        ProducerRecord<byte[], byte[]> unsent =
                new ProducerRecord<>(deadLetters, dropValue ? null : message.key(), dropValue ? null : message.value());
        unsent.headers()
                .add("meridian-topic", Bytes.utf8(message.topic()).array())
                .add(
                        "meridian-error",
                        Bytes.utf8(dropValue ? VALUE_DROPPED : error).array());
        return unsent;
    }

    private boolean exists(Admin admin, String topic) throws InterruptedException, ExecutionException {
        if (!existingTopics.contains(topic) && admin.listTopics().names().get().contains(topic)) {
            existingTopics.add(topic);
        }
        return existingTopics.contains(topic);
    }

    @SuppressWarnings(
            "removal") // There is no consumer to provide group metadata: the group name only stores the revision.
    private void commit(KafkaProducer<byte[], byte[]> producer, long revision) {
        producer.sendOffsetsToTransaction(
                Map.of(progress(), new OffsetAndMetadata(revision)),
                new ConsumerGroupMetadata(Feeds.GROUP_PREFIX + source.name()));
        producer.commitTransaction();
        committed = revision;
        rejected.keySet().removeIf(change -> change.revision() <= revision);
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
