package meridian.files.meta;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import meridian.base.Bytes;
import meridian.base.Environment;
import meridian.base.Timestamp;
import meridian.cluster.Table;
import meridian.files.chunk.Blob;
import meridian.files.chunk.BlobId;
import meridian.files.chunk.BlobOwner;
import meridian.files.chunk.Blobs;
import meridian.files.chunk.Uid;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.store.KeyValue;

/** Object store. Data is written to disk first; then one transaction makes the object visible. */
public record ObjectStore(
        MetaStore meta, Blobs blobs, WriterEpochs epochs, Environment ports, BodyEncryption encryption) {
    /** Bodies up to this size are stored inline in the metadata. */
    static final int INLINE_MAX = 16 << 10;

    /** Bodies up to this size are part of the object's row. That saves a row in another shard, and costs a listing little. */
    static final int EMBEDDED_MAX = 512;

    private static final int POLLS_MAX = 20;

    /** Throws unless the current version may be replaced or deleted. Atomic with the write. */
    public interface Precondition {
        Precondition NONE = _ -> {};

        void check(Optional<ObjectVersion> there);
    }

    /** Describes how a version was created, named as in S3 events. Only a copy shares its body. */
    enum Origin {
        Put,
        Copy,
        CompleteMultipartUpload
    }

    /** A byte range of a body; {@code to} is exclusive. */
    public record Span(long from, long to) {}

    /** An open object, readable even if it is deleted now. */
    public record Opened(ObjectVersion version, Manifest manifest, Span span, Map<Integer, BodyPart> parts) {}

    /** Returns the same objects, for a request with another key. */
    public ObjectStore with(BodyEncryption other) {
        return new ObjectStore(meta, blobs, epochs, ports, other);
    }

    public Buckets buckets() {
        return new Buckets(meta);
    }

    public Uploads uploads() {
        return new Uploads(this);
    }

    public Listings listings() {
        return new Listings(meta);
    }

    /** Ids are time-ordered. */
    Uid newId() {
        return new Uid(ports.clock().unixMillis(), ports.randomness().nextLong());
    }

    public ObjectVersion put(ObjectName name, Payload payload, ObjectMetadata given, Precondition condition)
            throws IOException {
        ObjectMetadata labels = encryption.label(given);
        // Random, so that new bodies do not all go to the last shard.
        Uid body = new Uid(ports.randomness().nextLong(), ports.randomness().nextLong());
        // The rows of the system bucket are in no residency, so its content must be in chunks.
        int inlineMax = name.bucket().equals(meridian.component.Buckets.SYSTEM) ? 0 : INLINE_MAX;
        if (payload.sizeMax() <= inlineMax && !encryption.ofCustomer()) {
            Bytes bytes = Bytes.wrap(payload.bytes().readNBytes((int) payload.sizeMax()));
            ObjectVersion draft = ObjectVersion.draft(body, bytes.length(), payload.finish(), labels);
            if (bytes.length() <= EMBEDDED_MAX) {
                return meta.transact(txn -> publish(txn, name, draft.embedding(bytes), condition, Origin.Put));
            }
            return meta.transact(txn -> {
                txn.put(
                        Tables.body(name.bucket(), body),
                        Manifest.ofContent(bytes).encode());
                return publish(txn, name, draft, condition, Origin.Put);
            });
        }
        return writePart(name, body, 1, payload, (txn, part) -> {
            txn.put(Tables.body(name.bucket(), body), Manifest.of(List.of(part)).encode());
            return publish(
                    txn, name, ObjectVersion.draft(body, part.size(), part.digests(), labels), condition, Origin.Put);
        });
    }

    /** @param commit further work in the transaction that writes the part's row */
    <T> T writePart(ObjectName name, Uid body, int number, Payload payload, BiFunction<Table.Txn, BodyPart, T> commit)
            throws IOException {
        BlobOwner owner = BlobOwner.of(name, buckets().get(name.bucket()).home());
        return commitPart(
                epoch -> {
                    BlobId id =
                            new BlobId(body, number, epoch, ports.randomness().nextLong());
                    Blob blob = encryption.write(blobs, id, owner, payload.bytes(), payload.sizeMax());
                    return new BodyPart(
                            blob,
                            owner,
                            encryption.conceal(payload.finish()),
                            ports.clock().unixMillis(),
                            encryption.plainSize(blob));
                },
                commit);
    }

    interface PartWriter {
        BodyPart write(long epoch) throws IOException;
    }

    <T> T commitPart(PartWriter writer, BiFunction<Table.Txn, BodyPart, T> commit) throws IOException {
        long epoch = epochs.enter();
        try {
            BodyPart part = writer.write(epoch);
            return meta.transact(txn -> {
                S3Error.RequestTimeout.unless(
                        txn.get(Tables.epoch(epoch)).isPresent(), "The upload took too long and was aborted.");
                txn.put(part.key(), part.encode());
                Queues.announce(txn, List.of(part));
                return commit.apply(txn, part);
            });
        } finally {
            epochs.leave(epoch);
        }
    }

    ObjectVersion publish(Table.Txn txn, ObjectName name, ObjectVersion draft, Precondition condition, Origin how) {
        VersionStack stack = new VersionStack(meta, txn, name);
        condition.check(stack.newest());
        ObjectVersion locked = draft.with(ObjectLock.ofNewVersion(stack.bucket, draft.labels(), instant()));
        return announce(txn, stack.bucket, "ObjectCreated:" + how, name, stack.push(locked, now(), how == Origin.Copy));
    }

    public Instant instant() {
        return Instant.ofEpochMilli(ports.clock().unixMillis());
    }

    private long now() {
        return Timestamp.of(ports.clock().unixMillis(), 0).bits();
    }

    private ObjectVersion announce(Table.Txn txn, Bucket bucket, String kind, ObjectName name, ObjectVersion version) {
        if (bucket.setting(ObjectEvent.SETTING).isPresent()) {
            Uid id = newId();
            txn.put(Tables.event(id), Tables.eventDetails(name.bucket(), id));
            txn.put(
                    Tables.eventDetails(name.bucket(), id),
                    new ObjectEvent(
                                    kind,
                                    name,
                                    version.id(),
                                    version.size(),
                                    version.digests().etag())
                            .encode());
        }
        return version;
    }

    /** Copies an object within its bucket. The copy shares the body, so no bytes move. */
    public ObjectVersion copy(
            ObjectName source,
            String id,
            ObjectName target,
            Function<ObjectVersion, ObjectMetadata> labels,
            Precondition condition) {
        return meta.transact(txn -> {
            ObjectVersion original = ObjectVersion.of(txn.unchanged(row(source, id)));
            encryption.require(original.labels());
            return publish(txn, target, original.with(labels.apply(original)), condition, Origin.Copy);
        });
    }

    /**
     * @param id empty for the key, which gets a delete marker if the bucket is versioned
     * @return the new marker, or the deleted version
     */
    public Optional<ObjectVersion> delete(ObjectName name, String id, Precondition condition) {
        return delete(name, id, condition, false);
    }

    /** @param bypass whether a retention in governance mode is ignored */
    public Optional<ObjectVersion> delete(ObjectName name, String id, Precondition condition, boolean bypass) {
        return meta.transact(txn -> {
            VersionStack stack = new VersionStack(meta, txn, name);
            Optional<KeyValue> row = id.isEmpty() ? stack.newestRow : VersionStack.find(meta, name, id);
            condition.check(row.map(ObjectVersion::of));
            row.filter(_ -> !id.isEmpty())
                    .map(ObjectVersion::of)
                    .ifPresent(
                            version -> ObjectLock.of(version.labels().headers()).requireDeletable(instant(), bypass));
            return id.isEmpty() && stack.bucket.setting(Bucket.VERSIONING).isPresent()
                    ? Optional.of(announce(
                            txn,
                            stack.bucket,
                            "ObjectRemoved:DeleteMarkerCreated",
                            name,
                            stack.push(ObjectVersion.MARKER, now(), false)))
                    : row.map(found -> announce(txn, stack.bucket, "ObjectRemoved:Delete", name, stack.remove(found)));
        });
    }

    public void tag(ObjectName name, String id, Map<String, String> tags) {
        relabel(name, id, labels -> new ObjectMetadata(labels.headers(), tags));
    }

    public void relabel(ObjectName name, String id, UnaryOperator<ObjectMetadata> change) {
        meta.update(txn -> {
            KeyValue row = txn.unchanged(row(name, id));
            ObjectVersion version = ObjectVersion.of(row);
            txn.put(row.key(), version.with(change.apply(version.labels())).encode());
            ExpiryIndex.keyChanged(txn, Buckets.get(txn, name.bucket()), name.key());
        });
    }

    /** Looks up a version of an object, which may be a delete marker. */
    public Optional<ObjectVersion> find(ObjectName name, String id) {
        return VersionStack.find(meta, name, id).map(ObjectVersion::of);
    }

    public ObjectVersion get(ObjectName name, String id) {
        return ObjectVersion.of(row(name, id));
    }

    private KeyValue row(ObjectName name, String id) {
        KeyValue row = VersionStack.find(meta, name, id)
                .orElseThrow(() ->
                        (id.isEmpty() ? S3Error.NoSuchKey : S3Error.NoSuchVersion).because("There is no such object."));
        (id.isEmpty() ? S3Error.NoSuchKey : S3Error.MethodNotAllowed)
                .unless(!ObjectVersion.of(row).isMarker(), "The object was deleted.");
        return row;
    }

    /**
     * Bodies are immutable, so existing rows are consistent. If one is missing the object was replaced, and the read is
     * retried.
     */
    public Opened open(ObjectName name, String id, BiFunction<ObjectVersion, Manifest, Span> wanted) {
        for (int sample = 0; sample < POLLS_MAX; sample++) {
            ObjectVersion version = get(name, id);
            encryption.require(version.labels());
            Optional<Opened> opened = open(name, version, wanted);
            if (opened.isPresent()) {
                return opened.get();
            }
        }
        throw S3Error.SlowDown.because("Too many concurrent changes to this object.");
    }

    /** Opens a version for reading. The result is empty if the version has been deleted. */
    private Optional<Opened> open(
            ObjectName name, ObjectVersion version, BiFunction<ObjectVersion, Manifest, Span> wanted) {
        return version.embedded()
                .map(Manifest::ofContent)
                .or(() -> meta.get(Tables.body(name.bucket(), version.body())).map(Manifest::of))
                .flatMap(manifest -> open(version, manifest, wanted.apply(version, manifest)));
    }

    private Optional<Opened> open(ObjectVersion version, Manifest manifest, Span span) {
        Map<Integer, BodyPart> parts = new TreeMap<>();
        for (Manifest.Extent extent : manifest.extents()) {
            if (Math.max(extent.from(), span.from) < Math.min(extent.to(), span.to)) {
                Optional<KeyValue> row = meta.get(Tables.part(version.body(), extent.part()));
                if (row.isEmpty()) {
                    return Optional.empty();
                }
                parts.put(extent.part(), BodyPart.of(row.get()));
            }
        }
        return Optional.of(new Opened(version, manifest, span, parts));
    }

    /** Reads lazily, chunk by chunk. The caller releases the buffers that it takes. */
    public Iterator<ByteBuf> read(Opened opened) {
        Span span = opened.span;
        if (opened.manifest.extents().isEmpty()) {
            return List.of(Unpooled.wrappedBuffer(
                            opened.manifest.inline().array(), (int) span.from, (int) (span.to - span.from)))
                    .iterator();
        }
        Iterator<Manifest.Extent> extents = opened.manifest.extents().stream()
                .filter(each -> opened.parts.containsKey(each.part()))
                .iterator();
        return new Iterator<>() {
            private Iterator<ByteBuf> chunks = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                return chunks.hasNext() || extents.hasNext();
            }

            @Override
            public ByteBuf next() {
                if (!chunks.hasNext()) {
                    Manifest.Extent extent = extents.next();
                    chunks = encryption.read(
                            blobs,
                            Objects.requireNonNull(opened.parts.get(extent.part()))
                                    .blob(),
                            Math.max(0, span.from - extent.from()),
                            Math.min(span.to, extent.to()) - extent.from());
                }
                return chunks.next();
            }
        };
    }
}
