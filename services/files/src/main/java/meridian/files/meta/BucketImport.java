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
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.base.ByteReader;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.component.BackupSource;
import meridian.files.chunk.BlobId;
import meridian.files.chunk.BlobOwner;
import meridian.files.chunk.Uid;
import meridian.s3.ObjectName;
import meridian.server.streaming.PieceInput;
import meridian.store.KeyValue;

/** Restores what {@link BucketExport} wrote, with its version IDs, times, ETags and locks. Versions that are already there are skipped. */
public final class BucketImport {
    /** Bodies up to this size are read into memory, and written concurrently. */
    private static final int BUFFERED_BODY_MAX = 4 << 20;

    private static final int BUFFERED_BYTES_MAX = 16 << 20;

    private final Semaphore memory = new Semaphore(BUFFERED_BYTES_MAX);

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
                settings.keySet().removeAll(Set.of("policy", Bucket.LIFECYCLE, ObjectEvent.SETTING));
            }
            objects.buckets()
                    .createIfAbsent(new Bucket(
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
        objects.meta()
                .forEach(
                        Stream.generate(() -> records)
                                .takeWhile(Iterator::hasNext)
                                .map(_ -> read(keys)),
                        Runnable::run);
    }

    /** Reads one version, and returns the work on it that can run beside that on others. */
    private Runnable read(Predicate<String> keys) {
        ByteReader in = new ByteReader(records.next());
        ObjectName name = new ObjectName(bucket.name(), in.text());
        boolean newest = in.bool();
        ObjectVersion version = withOwnBody(name, ObjectVersion.of(row(in.bytes())));
        if (!keys.test(name.key())) {
            readBody(records, (_, _) -> {});
            return () -> {};
        }
        if (version.size() > BUFFERED_BODY_MAX) {
            restore(name, newest, version, records);
            return () -> {};
        }
        memory.acquireUninterruptibly((int) version.size());
        List<byte[]> body = new ArrayList<>();
        readBody(
                Stream.generate(() -> {
                            body.add(records.next());
                            return body.getLast();
                        })
                        .iterator(),
                (_, _) -> {});
        return () -> {
            try {
                restore(name, newest, version, body.iterator());
            } finally {
                body.clear();
                memory.release((int) version.size());
            }
        };
    }

    /** Reads the records of one body, and returns its manifest if it is inline. */
    private static Optional<Manifest> readBody(Iterator<byte[]> body, BiConsumer<BodyPart, Iterator<byte[]>> onPart) {
        Optional<Manifest> inline = Optional.empty();
        for (ByteReader next = new ByteReader(body.next()); next.hasMore(); next = new ByteReader(body.next())) {
            if (next.u8() == BucketExport.INLINE) {
                inline = Optional.of(Manifest.ofContent(next.bytes()));
            } else {
                Iterator<byte[]> data = BackupSource.untilEmpty(body).iterator();
                onPart.accept(BodyPart.of(row(next.bytes())), data);
                data.forEachRemaining(_ -> {});
            }
        }
        return inline;
    }

    private void restore(ObjectName name, boolean newest, ObjectVersion version, Iterator<byte[]> body) {
        boolean wanted = objects.find(name, bucket.setting(Bucket.VERSIONING).isPresent() ? version.id() : "")
                .isEmpty();
        List<BodyPart> parts = new ArrayList<>();
        Optional<Manifest> inline = readBody(body, (part, data) -> {
            if (wanted) {
                parts.add(writePart(BlobOwner.of(name, bucket.home()), part, version, data));
            }
        });
        Optional<Manifest> manifest = parts.isEmpty() ? inline : Optional.of(Manifest.of(parts));
        if (wanted && (version.storedBody().equals(Uid.NONE) || manifest.isPresent())) {
            commit(new Staged(name, newest, version, manifest));
        }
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
                        original.labels(),
                        original.embedded());
    }

    private BodyPart writePart(BlobOwner owner, BodyPart original, ObjectVersion version, Iterator<byte[]> data) {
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
                                            owner,
                                            new PieceInput(data),
                                            raw ? original.blob().size() : original.size()),
                            owner,
                            original.digests(),
                            original.writtenMillis(),
                            original.size()),
                    (txn, part) -> {
                        part.releasePrevious(txn);
                        return part;
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What a client has written to the key meanwhile stays. */
    private void commit(Staged staged) {
        ObjectVersion version = staged.version;
        Bytes key = staged.newest ? Tables.object(staged.name) : Tables.version(staged.name, version.time());
        objects.meta().update(txn -> {
            Bucket current = Buckets.get(txn, bucket.name());
            Optional<ObjectVersion> there = txn.get(key).map(ObjectVersion::of);
            if (there.isEmpty()) {
                txn.put(key, version.encode());
                Queues.count(txn, bucket.name(), staged.newest && !version.isMarker() ? 1 : 0, version.size());
                ExpiryIndex.keyChanged(txn, current, staged.name.key());
                staged.body.ifPresent(
                        manifest -> txn.put(Tables.body(bucket.name(), version.body()), manifest.encode()));
            } else if (!there.get().body().equals(version.body())) {
                BodyPart.deleteAll(txn, version.body());
            }
        });
    }
}
