package meridian.files.meta;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.base.ByteReader;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.component.BackupSource;
import meridian.files.chunk.BlobId;
import meridian.files.chunk.Uid;
import meridian.s3.ObjectName;
import meridian.server.streaming.PieceInput;
import meridian.store.KeyValue;

/** Restores what {@link BucketExport} wrote, with its version IDs, times, ETags and locks. Versions that are already there are skipped. */
public final class BucketImport {
    private static final int COMMITS_AT_ONCE = 32;

    private final ObjectStore objects;
    private final Iterator<byte[]> records;
    private final Bucket bucket;

    private record Staged(ObjectName name, boolean newest, ObjectVersion version, Optional<Manifest> body) {}

    /** Creates the bucket, unless it exists. */
    public BucketImport(ObjectStore objects, String name, Iterator<byte[]> records) {
        this.objects = objects;
        this.records = records;
        Bucket original = Bucket.of(row(Bytes.wrap(records.next())));
        if (objects.buckets().find(name).isEmpty()) {
            Map<String, String> settings = new TreeMap<>(original.settings());
            if (!name.equals(original.name())) {
                // The policy names the original, and the copy should neither expire objects nor send events.
                settings.keySet().removeAll(Set.of("policy", "lifecycle", ObjectEvent.SETTING));
            }
            objects.buckets()
                    .create(new Bucket(
                            name,
                            original.owner(),
                            objects.ports().clock().unixMillis(),
                            original.home(),
                            settings,
                            Bucket.Usage.NONE));
            objects.meta().catchUp();
        }
        this.bucket = objects.buckets().get(name);
    }

    private static KeyValue row(Bytes value) {
        return new KeyValue(Bytes.EMPTY, value, 0, 0, 0, 0);
    }

    /** Restores the versions whose keys pass the test. */
    public void run(Predicate<String> keys) {
        Stream.generate(() -> records)
                .takeWhile(Iterator::hasNext)
                .map(_ -> stage(keys))
                .flatMap(Optional::stream)
                .gather(Gatherers.mapConcurrent(COMMITS_AT_ONCE, this::commit))
                .forEach(_ -> {});
    }

    /** Reads one version, and writes its blobs. */
    private Optional<Staged> stage(Predicate<String> keys) {
        ByteReader in = new ByteReader(records.next());
        ObjectName name = new ObjectName(bucket.name(), in.text());
        boolean newest = in.bool();
        ObjectVersion version = withOwnBody(name, ObjectVersion.of(row(in.bytes())));
        boolean wanted =
                keys.test(name.key()) && objects.find(name, version.id()).isEmpty();
        Optional<Manifest> body = Optional.empty();
        List<BodyPart> parts = new ArrayList<>();
        for (ByteReader next = new ByteReader(records.next()); next.hasMore(); next = new ByteReader(records.next())) {
            if (next.u8() == BucketExport.INLINE) {
                body = Optional.of(new Manifest(1, next.bytes(), List.of()));
            } else {
                Iterator<byte[]> data = BackupSource.untilEmpty(records).iterator();
                if (wanted) {
                    parts.add(writePart(BodyPart.of(row(next.bytes())), version, data));
                }
                data.forEachRemaining(_ -> {});
            }
        }
        return Optional.of(new Staged(name, newest, version, parts.isEmpty() ? body : Optional.of(Manifest.of(parts))))
                .filter(staged -> wanted && (version.isMarker() || staged.body.isPresent()));
    }

    /** The original body may still exist. The new id is the same in each attempt, so that an interrupted one leaves no parts behind. */
    private ObjectVersion withOwnBody(ObjectName name, ObjectVersion original) {
        Uid body = Uid.read(new ByteReader(Hashes.sha256()
                .digest(Bytes.utf8(bucket.createdMillis() + " " + original.time() + " " + name)
                        .array())));
        return original.isMarker()
                ? original
                : new ObjectVersion(
                        original.time(),
                        original.versioned(),
                        body,
                        original.size(),
                        original.digests(),
                        original.labels());
    }

    private BodyPart writePart(BodyPart original, ObjectVersion version, Iterator<byte[]> data) {
        boolean raw = BodyEncryption.hasCustomerKey(version.labels());
        long attempt = raw
                ? original.blob().id().attempt()
                : objects.ports().randomness().nextLong();
        try {
            return objects.commitPart(
                    epoch -> new BodyPart(
                            objects.encryption()
                                    .forBackupOf(version)
                                    .write(
                                            objects.blobs(),
                                            new BlobId(version.body(), original.number(), epoch, attempt),
                                            bucket.home(),
                                            new PieceInput(data),
                                            raw ? original.blob().size() : original.size()),
                            bucket.home(),
                            original.digests(),
                            original.writtenMillis(),
                            original.size()),
                    (_, part) -> part);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What a client has written to the key meanwhile stays. */
    private boolean commit(Staged staged) {
        ObjectVersion version = staged.version;
        Bytes key = staged.newest ? Tables.object(staged.name) : Tables.version(staged.name, version.time());
        return objects.meta().transact(txn -> {
            Buckets.get(txn, bucket.name());
            Optional<ObjectVersion> there = txn.get(key).map(ObjectVersion::of);
            if (there.isEmpty()) {
                txn.put(key, version.encode());
                staged.body.ifPresent(manifest -> txn.put(Tables.body(version.body()), manifest.encode()));
            } else if (!there.get().body().equals(version.body())) {
                txn.delete(Tables.parts(version.body()));
            }
            return there.isEmpty();
        });
    }
}
