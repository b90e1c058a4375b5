package meridian.files.meta;

import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.function.Function;
import meridian.base.KeyRange;
import meridian.cluster.Table;
import meridian.files.chunk.Uid;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;

/** Multipart uploads. Part rows are not moved, so completion is one small transaction for any number of parts. */
public record Uploads(ObjectStore objects) {
    public static final int PARTS_MAX = 10_000;
    private static final long PART_BYTES_MIN = 5 << 20;
    private static final int GAPS_MAX = 100;

    public Upload create(
            ObjectName name, ObjectMetadata labels, String algorithm, boolean fullObject, String initiator) {
        Upload upload =
                new Upload(name, objects.newId(), objects.encryption().label(labels), algorithm, fullObject, initiator);
        objects.meta().update(txn -> {
            Buckets.get(txn, name.bucket());
            txn.put(upload.key(), upload.encode());
        });
        return upload;
    }

    public Upload get(ObjectName name, String id) {
        return objects.meta().get(Tables.upload(name, id)).map(Upload::of).orElseThrow(Uploads::absent);
    }

    private static void requireOpen(Table.Txn txn, Upload upload) {
        if (txn.get(upload.key()).isEmpty()) {
            throw absent();
        }
    }

    private static S3Error.Raised absent() {
        return S3Error.NoSuchUpload.because("The upload was completed or aborted, or never created.");
    }

    public BodyPart putPart(Upload upload, int number, Payload payload) throws IOException {
        S3Error.InvalidArgument.unless(number >= 1 && number <= PARTS_MAX, "Part numbers must be 1 to 10000.");
        objects.encryption().require(upload.labels());
        return objects.writePart(upload.name(), upload.id(), number, payload, (txn, part) -> {
            requireOpen(txn, upload);
            Queues.count(txn, upload.name().bucket(), 0, part.size() - part.releasePrevious(txn));
            return part;
        });
    }

    public List<BodyPart> parts(Uid body, int after, int limit) {
        return objects
                .meta()
                .scan(
                        new KeyRange(
                                Tables.part(body, after).successor(),
                                Tables.parts(body).end()),
                        limit)
                .stream()
                .map(BodyPart::of)
                .toList();
    }

    /**
     * @param etags of its parts, by part number
     * @param digests of the whole object
     */
    public ObjectVersion complete(
            Upload upload,
            NavigableMap<Integer, String> etags,
            Function<List<BodyPart>, Digests> digests,
            ObjectStore.Precondition condition) {
        return objects.meta().transact(txn -> {
            requireOpen(txn, upload);
            List<BodyPart> all = txn.scan(Tables.parts(upload.id()), PARTS_MAX).stream()
                    .map(BodyPart::of)
                    .toList();
            List<BodyPart> parts = all.stream()
                    .filter(part -> part.digests().etag().equals(etags.get(part.number())))
                    .toList();
            S3Error.InvalidPart.unless(parts.size() == etags.size(), "A part is missing, or has another ETag.");
            S3Error.EntityTooSmall.unless(
                    parts.stream().limit(parts.size() - 1L).allMatch(part -> part.size() >= PART_BYTES_MIN),
                    "Each part but the last must have at least 5 MiB.");
            List<KeyRange> unused = all.stream()
                    .map(BodyPart::number)
                    .filter(number -> !etags.containsKey(number))
                    .map(number -> gap(upload.id(), etags, number))
                    .distinct()
                    .toList();
            S3Error.InvalidRequest.unless(
                    unused.size() <= GAPS_MAX, "More than 100 runs of uploaded parts are left out.");
            unused.forEach(txn::delete);
            Queues.announce(
                    txn,
                    all.stream()
                            .filter(part -> !etags.containsKey(part.number()))
                            .toList());
            Queues.count(
                    txn,
                    upload.name().bucket(),
                    0,
                    -all.stream().mapToLong(BodyPart::size).sum());
            Manifest manifest = Manifest.of(parts);
            txn.put(Tables.body(upload.name().bucket(), upload.id()), manifest.encode());
            txn.delete(upload.key());
            return objects.publish(
                    txn,
                    upload.name(),
                    ObjectVersion.draft(
                            upload.id(), manifest.extents().getLast().to(), digests.apply(parts), upload.labels()),
                    condition,
                    ObjectStore.Origin.CompleteMultipartUpload);
        });
    }

    private static KeyRange gap(Uid body, NavigableMap<Integer, String> used, int number) {
        return new KeyRange(
                Tables.part(body, Objects.requireNonNullElse(used.lowerKey(number), 0) + 1),
                Tables.part(body, Objects.requireNonNullElse(used.higherKey(number), PARTS_MAX + 1)));
    }

    public void abort(Upload upload) {
        objects.meta().update(txn -> {
            requireOpen(txn, upload);
            txn.delete(upload.key());
            Queues.count(txn, upload.name().bucket(), 0, -BodyPart.deleteAll(txn, upload.id()));
        });
    }
}
