package meridian.files.meta;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Invariant;
import meridian.component.BackupSource;
import meridian.s3.ObjectName;
import meridian.server.Refusal;
import meridian.server.streaming.PieceInput;
import meridian.store.KeyValue;

/**
 * Writes a bucket for a backup: its row, and then each version's row, its body and an empty record. Each key is as of the time at which
 * it is reached. Bodies with a customer key stay encrypted with it.
 */
public record BucketExport(ObjectStore objects, BackupSource.Records out) {
    // A body is one inline record, or parts: each a row, its data and an empty record.
    static final int INLINE = 0;
    static final int PART = 1;

    private static final int ATTEMPTS_MAX = 50;
    private static final int RECORD_BYTES = 1 << 20;

    /** A version was deleted after it was listed. */
    private static final class Deleted extends RuntimeException {}

    /** Returns the number of versions and delete markers. */
    public long write(Bucket bucket, List<String> prefixes) {
        out.write(bucket.with(Bucket.Usage.NONE).encode().array());
        String table = Tables.objects(bucket.name());
        return prefixes.stream()
                .flatMap(prefix -> objects.meta().all(Tables.below(table + prefix)))
                .mapToLong(row -> writeKey(
                        new ObjectName(bucket.name(), row.key().toUtf8().substring(table.length())),
                        ObjectVersion.of(row),
                        bucket))
                .sum();
    }

    /** A key that is overwritten meanwhile is written with its new version. */
    private long writeKey(ObjectName name, ObjectVersion listed, Bucket bucket) {
        Optional<ObjectVersion> newest = Optional.of(listed);
        for (int attempt = 1; newest.isPresent() && !writeVersion(name, newest.get(), true); attempt++) {
            Refusal.unless(attempt < ATTEMPTS_MAX, "The body of " + name + " is missing.");
            objects.meta().catchUp();
            newest = objects.find(name, "");
        }
        return newest.map(
                        version -> 1 + (bucket.setting(Bucket.VERSIONING).isPresent() ? writeOlder(name, version) : 0))
                .orElse(0L);
    }

    /** If the newest version is deleted meanwhile, the one before it moves into the key's own row. */
    private long writeOlder(ObjectName name, ObjectVersion newest) {
        return Stream.concat(
                        objects.meta().all(Tables.versions(name)).map(ObjectVersion::of),
                        Stream.of("").flatMap(id -> objects.find(name, id).stream()))
                .mapToLong(older -> older.time() < newest.time() && writeVersion(name, older, false) ? 1 : 0)
                .sum();
    }

    /** If it returns false, the row has no body, and a restore skips it. */
    private boolean writeVersion(ObjectName name, ObjectVersion version, boolean newest) {
        out.write(new ByteWriter(1 << 8)
                .text(name.key())
                .bool(newest)
                .bytes(version.encode())
                .toArray());
        boolean written = version.isMarker() || writeBody(version);
        out.writeEmpty();
        return written;
    }

    private boolean writeBody(ObjectVersion version) {
        try {
            out.writeImmutable("body " + version.body(), body -> {
                Manifest manifest = Manifest.of(row(Tables.body(version.body())));
                if (manifest.extents().isEmpty()) {
                    body.write(new ByteWriter(1 << 10)
                            .u8(INLINE)
                            .bytes(manifest.inline())
                            .toArray());
                }
                manifest.extents()
                        .forEach(extent ->
                                writePart(BodyPart.of(row(Tables.part(version.body(), extent.part()))), version, body));
            });
            return true;
        } catch (Deleted _) {
            return false;
        }
    }

    private KeyValue row(Bytes key) {
        return objects.meta().get(key).orElseThrow(Deleted::new);
    }

    private void writePart(BodyPart part, ObjectVersion version, BackupSource.Records body) {
        body.write(new ByteWriter(1 << 8).u8(PART).bytes(part.encode()).toArray());
        BodyEncryption encryption = objects.encryption().forBackupOf(version);
        long size = encryption.plainSize(part.blob());
        PieceInput data = new PieceInput(encryption.read(objects.blobs(), part.blob(), 0, size));
        for (long left = size; left > 0; left -= RECORD_BYTES) {
            byte[] record = new byte[(int) Math.min(left, RECORD_BYTES)];
            Invariant.check(
                    data.read(record, 0, record.length) == record.length, "a blob is shorter than its row says");
            body.write(record);
        }
        body.writeEmpty();
    }
}
