package meridian.files.maintenance;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.component.Topics;
import meridian.files.chunk.BlobOwner;
import meridian.files.meta.Bucket;
import meridian.files.meta.ExpiryIndex;
import meridian.files.meta.Listings;
import meridian.files.meta.ObjectEvent;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.ObjectVersion;
import meridian.files.meta.Queues;
import meridian.files.meta.Tables;
import meridian.files.s3.LifecycleRule;
import meridian.files.s3.NotificationRule;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.server.Refusal;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.Outbox;
import meridian.store.Store;
import meridian.store.Transaction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Cluster-wide bucket jobs, run by one node: lifecycle rules, usage, notifications. Concurrent runs are harmless. */
public record BucketMaintenance(ObjectStore objects) {
    private static final Logger LOG = LoggerFactory.getLogger(BucketMaintenance.class);
    private static final int EVENTS_AT_ONCE = 100;

    /** Copies of one body are deleted in turn, since their transactions would conflict on its reference count. */
    private static final List<Object> BODY_LOCKS =
            Stream.generate(Object::new).limit(1024).toList();

    public void expireAndCount(Instant now) {
        objects.meta().catchUp();
        new Queues(objects.meta()).applyUsage();
        ExpiryIndex.all(objects.meta())
                .forEach(index -> index.visit(now, bucket -> {
                    List<LifecycleRule> rules = rules(bucket);
                    return key -> objects.find(new ObjectName(bucket.name(), key), "")
                            .flatMap(newest -> visit(bucket, key, newest, rules, now));
                }));
        for (Bucket bucket : objects.buckets().all()) {
            List<LifecycleRule> rules = rules(bucket);
            if (rules.stream().anyMatch(LifecycleRule::abortsUploads)) {
                objects.listings()
                        .uploads(Listings.Query.all(bucket.name()), "")
                        .map(item -> item.value().orElseThrow())
                        .filter(upload -> rules.stream().anyMatch(rule -> rule.aborts(upload, now)))
                        .forEach(upload ->
                                unlessOvertaken(() -> objects.uploads().abort(upload)));
            }
        }
    }

    private static List<LifecycleRule> rules(Bucket bucket) {
        return bucket.setting(Bucket.LIFECYCLE).map(LifecycleRule::parse).orElse(List.of());
    }

    /** Expires the versions that are due, and returns when the next one is. */
    private Optional<Instant> visit(
            Bucket bucket, String key, ObjectVersion newest, List<LifecycleRule> rules, Instant now) {
        ObjectName name = new ObjectName(bucket.name(), key);
        Stream<ObjectVersion> older = bucket.setting(Bucket.VERSIONING).isPresent()
                ? objects.listings().older(name, newest.time())
                : Stream.empty();
        AtomicLong count = new AtomicLong();
        Optional<Instant> ofOlder = Stream.concat(Stream.of(newest), older)
                .gather(Gatherers.windowSliding(2))
                .filter(pair -> pair.size() == 2)
                .flatMap(pair -> {
                    ObjectVersion version = pair.getLast();
                    long newer = count.getAndIncrement();
                    return whenDue(
                            rules.stream()
                                    .map(rule -> rule.due(
                                            key, version, newer, pair.getFirst().modified())),
                            now,
                            () -> expire(bucket, name, version.id(), version, newest))
                            .stream();
                })
                .min(Comparator.naturalOrder());
        if (newest.isMarker() && count.get() > 0) {
            return ofOlder;
        }
        Optional<Instant> ofNewest = whenDue(
                rules.stream().map(rule -> rule.due(key, newest)),
                now,
                () -> expire(bucket, name, newest.isMarker() ? newest.id() : "", newest, newest));
        return Stream.concat(ofOlder.stream(), ofNewest.stream()).min(Comparator.naturalOrder());
    }

    /** A version that is due but stays, as a locked one does, is due again at the next midnight. */
    private static Optional<Instant> whenDue(Stream<Optional<Instant>> times, Instant now, Runnable expire) {
        Optional<Instant> first = times.flatMap(Optional::stream).min(Comparator.naturalOrder());
        if (first.filter(now::isAfter).isEmpty()) {
            return first;
        }
        expire.run();
        return Optional.of(now.truncatedTo(ChronoUnit.DAYS).plus(Duration.ofDays(1)));
    }

    /** Only if neither the rules nor the key have changed since they were read. */
    private void expire(Bucket bucket, ObjectName name, String id, ObjectVersion version, ObjectVersion newest) {
        int hash = version.isMarker() ? name.hashCode() : version.body().hashCode();
        synchronized (BODY_LOCKS.get(Math.floorMod(hash, BODY_LOCKS.size()))) {
            unlessOvertaken(() -> objects.delete(
                    name,
                    id,
                    there -> S3Error.PreconditionFailed.unless(
                            there.equals(Optional.of(version))
                                    && objects.find(name, "").equals(Optional.of(newest))
                                    && objects.buckets()
                                            .get(bucket.name())
                                            .settings()
                                            .equals(bucket.settings()),
                            "It has changed.")));
        }
    }

    private static void unlessOvertaken(Runnable change) {
        try {
            change.run();
        } catch (S3Error.Raised e) {
            if (e.error().status() >= 500) {
                throw e;
            }
        }
    }

    /** Sends each event at least once: through the outbox, or directly if the default space may not store the object's name. */
    public void notifyTopics(Store outbox, Optional<Topics> topics) {
        objects.meta()
                .all(Tables.EVENTS)
                .gather(Gatherers.windowFixed(EVENTS_AT_ONCE))
                .forEach(rows -> {
                    List<Notification> all =
                            rows.stream().flatMap(this::notifications).toList();
                    ResidencyTable residencies = objects.blobs().residencies();
                    Predicate<Notification> isRestricted =
                            each -> residencies.of(each.source()).restricts();
                    all.stream()
                            .filter(isRestricted.negate())
                            .map(each -> outbox.transact(Transaction.of(Operation.Put.of(
                                    Outbox.key(each.topic, each.id, Optional.of(each.key())), each.value))))
                            .toList()
                            .forEach(objects.meta()::await);
                    all.stream()
                            .filter(isRestricted)
                            .filter(each -> residencies
                                    .exportRefusal(each.source(), Topics.id(each.topic))
                                    .isEmpty())
                            .collect(Collectors.groupingBy(Notification::topic))
                            .forEach((topic, some) -> send(
                                    topics.orElseThrow(
                                            () -> new Refusal(REFUSED, "Notifications need Kafka on this node.")),
                                    topic,
                                    some));
                    objects.meta().update(txn -> rows.forEach(row -> txn.delete(row.value())));
                    objects.meta().update(txn -> rows.forEach(row -> txn.delete(row.key())));
                });
    }

    /** Events for a topic that does not exist are dropped, since they would hold up all others. */
    private static void send(Topics topics, String topic, List<Notification> notifications) {
        if (topics.list().containsKey(topic)) {
            topics.send(
                            topic,
                            notifications.stream()
                                    .map(each -> new Topics.Entry(each.key(), each.value, List.of()))
                                    .toList())
                    .forEach(receipt -> Refusal.unless(receipt.error().isEmpty(), REFUSED, receipt.error()));
        } else {
            LOG.warn("Dropped {} notifications for the topic {}, which does not exist", notifications.size(), topic);
        }
    }

    private record Notification(String topic, String id, ObjectName object, Bytes value) {
        ResourceId source() {
            return BlobOwner.resourceOf(object);
        }

        Bytes key() {
            return Bytes.utf8(object.toString());
        }
    }

    private Stream<Notification> notifications(KeyValue row) {
        String id = "files-" + row.modRevision() + row.key().toUtf8().replace('/', '-');
        return objects.meta().get(row.value()).map(ObjectEvent::of).stream()
                .flatMap(event ->
                        objects
                                .buckets()
                                .find(event.name().bucket())
                                .flatMap(bucket -> bucket.setting(ObjectEvent.SETTING))
                                .stream()
                                .flatMap(document -> NotificationRule.parse(document).stream())
                                .filter(rule -> rule.wants(event))
                                .map(NotificationRule::topic)
                                .distinct()
                                .map(topic -> new Notification(
                                        topic,
                                        id,
                                        event.name(),
                                        Bytes.utf8(NotificationRule.message(event, row.modRevision())))));
    }
}
