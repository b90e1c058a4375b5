package meridian.files.maintenance;

import java.time.Instant;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.files.meta.Bucket;
import meridian.files.meta.Listings;
import meridian.files.meta.ObjectEvent;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.ObjectVersion;
import meridian.files.meta.Tables;
import meridian.files.meta.Upload;
import meridian.files.meta.Uploads;
import meridian.files.s3.LifecycleRule;
import meridian.files.s3.NotificationRule;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.Outbox;
import meridian.store.Store;
import meridian.store.Transaction;

/** Cluster-wide bucket jobs, run by one node: lifecycle rules, usage, notifications. Concurrent runs are harmless. */
public record BucketMaintenance(ObjectStore objects) {
    private static final int EVENTS_AT_ONCE = 100;

    public void expireAndCount(Instant now) {
        objects.meta().catchUp();
        for (Bucket bucket : objects.buckets().all()) {
            List<LifecycleRule> rules =
                    bucket.setting("lifecycle").map(LifecycleRule::parse).orElse(List.of());
            Listings.Query all = Listings.Query.all(bucket.name());
            Bucket.Usage usage = Stream.concat(
                            objects.listings()
                                    .newest(all, _ -> true)
                                    .map(item -> visit(
                                            bucket, item.key(), item.value().orElseThrow(), rules, now)),
                            objects.listings()
                                    .uploads(all, "")
                                    .map(item -> visit(item.value().orElseThrow(), rules, now)))
                    .reduce(Bucket.Usage.NONE, Bucket.Usage::plus);
            if (!usage.equals(bucket.usage())) {
                unlessOvertaken(() -> objects.buckets().change(bucket.name(), current -> current.with(usage)));
            }
        }
    }

    private Bucket.Usage visit(
            Bucket bucket, String key, ObjectVersion newest, List<LifecycleRule> rules, Instant now) {
        ObjectName name = new ObjectName(bucket.name(), key);
        Stream<ObjectVersion> older = bucket.setting(Bucket.VERSIONING).isPresent()
                ? objects.listings().older(name, newest.time())
                : Stream.empty();
        LongSummaryStatistics old = new LongSummaryStatistics();
        Stream.concat(Stream.of(newest), older)
                .gather(Gatherers.windowSliding(2))
                .filter(pair -> pair.size() == 2)
                .forEach(pair -> {
                    ObjectVersion version = pair.getLast();
                    if (rules.stream()
                            .anyMatch(rule -> rule.expires(
                                    key,
                                    version,
                                    old.getCount(),
                                    pair.getFirst().modified(),
                                    now))) {
                        expire(bucket, name, version.id(), version, newest);
                    }
                    old.accept(version.size());
                });
        if ((!newest.isMarker() || old.getCount() == 0)
                && rules.stream().anyMatch(rule -> rule.expires(key, newest, now))) {
            expire(bucket, name, newest.isMarker() ? newest.id() : "", newest, newest);
        }
        return new Bucket.Usage(newest.isMarker() ? 0 : 1, newest.size() + old.getSum());
    }

    /** Only if neither the rules nor the key have changed since they were read. */
    private void expire(Bucket bucket, ObjectName name, String id, ObjectVersion version, ObjectVersion newest) {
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

    private Bucket.Usage visit(Upload upload, List<LifecycleRule> rules, Instant now) {
        if (rules.stream().anyMatch(rule -> rule.aborts(upload, now))) {
            unlessOvertaken(() -> objects.uploads().abort(upload));
        }
        return new Bucket.Usage(
                0,
                objects.uploads().parts(upload.id(), 0, Uploads.PARTS_MAX).stream()
                        .mapToLong(part -> part.size())
                        .sum());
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

    /** At least once: the outbox is in another space. */
    public void notifyTopics(Store outbox) {
        objects.meta()
                .all(Tables.EVENTS)
                .gather(Gatherers.windowFixed(EVENTS_AT_ONCE))
                .forEach(rows -> {
                    rows.stream()
                            .flatMap(this::messages)
                            .map(message -> outbox.transact(Transaction.of(message)))
                            .toList()
                            .forEach(objects.meta()::await);
                    objects.meta().update(txn -> rows.forEach(row -> txn.delete(row.key())));
                });
    }

    private Stream<Operation> messages(KeyValue row) {
        ObjectEvent event = ObjectEvent.of(row);
        return objects
                .buckets()
                .find(event.name().bucket())
                .flatMap(bucket -> bucket.setting(ObjectEvent.SETTING))
                .stream()
                .flatMap(document -> NotificationRule.parse(document).stream())
                .filter(rule -> rule.wants(event))
                .map(NotificationRule::topic)
                .distinct()
                .map(topic -> Operation.Put.of(
                        Outbox.key(
                                topic,
                                "files-" + row.modRevision(),
                                Optional.of(Bytes.utf8(event.name().toString()))),
                        Bytes.utf8(NotificationRule.message(event, row.modRevision()))));
    }
}
