package meridian.files.meta;

import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.base.Invariant;
import meridian.base.KeyRange;
import meridian.base.SplitMix;
import meridian.component.BackupSource;
import meridian.files.chunk.Uid;
import meridian.s3.ObjectName;
import meridian.server.streaming.Buffers;
import meridian.server.streaming.PieceInput;
import meridian.store.KeyValue;

/**
 * Writes a bucket for a backup: its row, and then each version's row, its body and an empty record. Each key is as of the time at which
 * it is reached. Bodies with a customer key stay encrypted with it.
 *
 * <p>Neighbouring keys form a run. Only the keys of a run are read if the previous backup has the same revisions of its rows.
 */
public final class BucketExport {
    // A body that is not embedded is one inline record, or parts: each a row, its data and an empty record.
    static final int INLINE = 0;
    static final int PART = 1;

    private static final int ATTEMPTS_MAX = 50;
    private static final int RECORD_BYTES = 1 << 20;
    private static final int RUN_KEYS_MEAN = 128;
    private static final int RUN_KEYS_MAX = 512;
    private static final int RUN_VERSIONS_MAX = 1024;
    private static final int READ_AHEAD_MAX = 16;

    private final ObjectStore objects;
    private final BackupSource.Records out;

    /** How many large bodies in a row the previous backup lacked. The next miss reads that many at once. */
    private int misses;

    private record Entry(ObjectName name, ObjectVersion version, boolean newest) {
        byte[] encode() {
            return new ByteWriter(1 << 8)
                    .text(name.key())
                    .bool(newest)
                    .bytes(version.encode())
                    .toArray();
        }

        boolean isInline() {
            return !isLarge() && !version.storedBody().equals(Uid.NONE);
        }

        boolean isLarge() {
            return version.size() > ObjectStore.INLINE_MAX;
        }
    }

    public BucketExport(ObjectStore objects, BackupSource.Records out) {
        this.objects = objects;
        this.out = out;
    }

    /** Its message lacks the object's key, since all nodes store the error of a backup, and the bucket may have a residency. */
    public static final class MissingBody extends RuntimeException {
        private final transient ObjectName name;

        MissingBody(ObjectName name) {
            super("The body of an object in bucket \"" + name.bucket() + "\" is missing.");
            this.name = name;
        }

        public ObjectName name() {
            return name;
        }
    }

    /** A version was deleted after it was listed. */
    private static final class Deleted extends RuntimeException {}

    /** Returns the number of versions and delete markers that were listed. */
    public long write(Bucket bucket, List<String> prefixes) {
        out.write(bucket.with(Bucket.Usage.NONE).encode().array());
        long listed = 0;
        List<KeyValue> run = new ArrayList<>();
        for (String prefix : prefixes) {
            Iterator<KeyValue> keys = objects.meta()
                    .keys(Tables.below(Tables.objects(bucket.name()) + prefix))
                    .iterator();
            while (keys.hasNext()) {
                run.add(keys.next());
                // The keys decide where runs end, so that a new or deleted key changes no distant run.
                if (SplitMix.mix(run.getLast().key().hashCode()) % RUN_KEYS_MEAN == 0
                        || run.size() == RUN_KEYS_MAX
                        || !keys.hasNext()) {
                    listed += writeUnlessUnchanged(run, bucket);
                    run.clear();
                }
            }
        }
        return listed;
    }

    private static ObjectName nameOf(KeyValue row, Bucket bucket) {
        return new ObjectName(
                bucket.name(),
                row.key().toUtf8().substring(Tables.objects(bucket.name()).length()));
    }

    /**
     * Identifies a run by the keys and revisions of its rows, and returns their number. A row may change before it is read, but then no later
     * backup finds this identity again.
     */
    private long writeUnlessUnchanged(List<KeyValue> keys, Bucket bucket) {
        Stream<KeyValue> older = bucket.setting(Bucket.VERSIONING).isEmpty()
                ? Stream.empty()
                : objects.meta()
                        .keys(new KeyRange(
                                Tables.versions(nameOf(keys.getFirst(), bucket)).start(),
                                Tables.versions(nameOf(keys.getLast(), bucket)).end()));
        MessageDigest revisions = Hashes.sha256();
        long rows = Stream.concat(keys.stream(), older)
                .mapToLong(row -> {
                    revisions.update(new ByteWriter(1 << 6)
                            .bytes(row.key())
                            .u64(row.modRevision())
                            .toArray());
                    return 1;
                })
                .sum();
        out.writeImmutable(
                "revisions " + HexFormat.of().formatHex(revisions.digest()),
                section -> writeKeys(read(keys, bucket), bucket, section));
        return rows;
    }

    /** A key that was added after the listing is left out, because its deletion would restore the run's identity. */
    private List<Entry> read(List<KeyValue> keys, Bucket bucket) {
        Set<Bytes> listed = keys.stream().map(KeyValue::key).collect(Collectors.toSet());
        return objects.meta()
                .all(new KeyRange(keys.getFirst().key(), keys.getLast().key().successor()))
                .filter(row -> listed.contains(row.key()))
                .map(row -> new Entry(nameOf(row, bucket), ObjectVersion.of(row), true))
                .toList();
    }

    private void writeKeys(List<Entry> run, Bucket bucket, BackupSource.Records section) {
        List<Entry> versions = run.stream()
                .flatMap(key -> Stream.concat(Stream.of(key), older(key, bucket)))
                .limit(RUN_VERSIONS_MAX)
                .toList();
        if (versions.size() == RUN_VERSIONS_MAX || !writeRun(versions, section)) {
            run.forEach(key -> writeKey(key, bucket, section));
        }
    }

    /** A key that is overwritten meanwhile is written with its new version. */
    private void writeKey(Entry listed, Bucket bucket, BackupSource.Records section) {
        Optional<Entry> newest = Optional.of(listed);
        for (int attempt = 1; newest.isPresent() && !writeRun(List.of(newest.get()), section); attempt++) {
            if (attempt == ATTEMPTS_MAX) {
                throw new MissingBody(listed.name);
            }
            objects.meta().catchUp();
            newest = objects.find(listed.name, "").map(version -> new Entry(listed.name, version, true));
        }
        newest.ifPresent(key -> older(key, bucket).forEach(each -> writeRun(List.of(each), section)));
    }

    /** If the newest version is deleted meanwhile, the one before it moves into the key's own row. */
    private Stream<Entry> older(Entry key, Bucket bucket) {
        if (bucket.setting(Bucket.VERSIONING).isEmpty()) {
            return Stream.empty();
        }
        return Stream.concat(
                        objects.meta().all(Tables.versions(key.name)).map(ObjectVersion::of),
                        Stream.of("").flatMap(id -> objects.find(key.name, id).stream()))
                .filter(older -> older.time() < key.version.time())
                .map(older -> new Entry(key.name, older, false));
    }

    /** Writes nothing and returns false if one of the bodies has been deleted. */
    private boolean writeRun(List<Entry> run, BackupSource.Records parent) {
        MessageDigest rows = Hashes.sha256();
        run.forEach(entry -> rows.update(entry.encode()));
        try {
            parent.writeImmutable(
                    "objects " + HexFormat.of().formatHex(rows.digest()), section -> writeEntries(run, section));
            return true;
        } catch (Deleted _) {
            return false;
        }
    }

    private void writeEntries(List<Entry> run, BackupSource.Records section) {
        Deque<Entry> large = run.stream().filter(Entry::isLarge).collect(Collectors.toCollection(ArrayDeque::new));
        Map<Entry, List<byte[]>> ahead = new HashMap<>();
        Iterator<List<byte[]>> inline = objects.meta()
                .map(run.stream().filter(Entry::isInline), entry -> buffer(entry))
                .toList()
                .iterator();
        for (Entry entry : run) {
            section.write(entry.encode());
            if (entry.isLarge()) {
                writeLarge(large, ahead, section);
            } else if (entry.isInline()) {
                inline.next().forEach(section::write);
            }
            section.writeEmpty();
        }
    }

    /** Writes the first of the large bodies, unless the previous backup has it. */
    private void writeLarge(Deque<Entry> large, Map<Entry, List<byte[]>> ahead, BackupSource.Records section) {
        Entry entry = large.getFirst();
        int before = misses;
        misses = 0;
        section.writeImmutable("body " + entry.version.body(), body -> {
            misses = Math.min(before + 1, READ_AHEAD_MAX);
            if (ahead.isEmpty()) {
                objects.meta()
                        .map(
                                large.stream().limit(before).filter(next -> next.version.size() <= RECORD_BYTES),
                                next -> Map.entry(next, buffer(next)))
                        .forEach(read -> ahead.put(read.getKey(), read.getValue()));
            }
            Optional.ofNullable(ahead.get(entry))
                    .ifPresentOrElse(records -> records.forEach(body::write), () -> readBody(entry, body::write));
        });
        ahead.remove(large.removeFirst());
    }

    private List<byte[]> buffer(Entry entry) {
        List<byte[]> records = new ArrayList<>();
        readBody(entry, records::add);
        return records;
    }

    private void readBody(Entry entry, Consumer<byte[]> body) {
        ObjectVersion version = entry.version;
        Manifest manifest = Manifest.of(row(Tables.body(entry.name.bucket(), version.body())));
        if (manifest.extents().isEmpty()) {
            body.accept(
                    new ByteWriter(1 << 10).u8(INLINE).bytes(manifest.inline()).toArray());
        }
        manifest.extents()
                .forEach(extent ->
                        readPart(BodyPart.of(row(Tables.part(version.body(), extent.part()))), version, body));
    }

    private KeyValue row(Bytes key) {
        return objects.meta().get(key).orElseThrow(Deleted::new);
    }

    private void readPart(BodyPart part, ObjectVersion version, Consumer<byte[]> body) {
        body.accept(new ByteWriter(1 << 8).u8(PART).bytes(part.encode()).toArray());
        BodyEncryption encryption = objects.encryption().forBackupOf(version);
        long size = encryption.plainSize(part.blob());
        PieceInput data = new PieceInput(Buffers.toArrays(encryption.read(objects.blobs(), part.blob(), 0, size)));
        for (long left = size; left > 0; left -= RECORD_BYTES) {
            byte[] record = new byte[(int) Math.min(left, RECORD_BYTES)];
            Invariant.check(
                    data.read(record, 0, record.length) == record.length, "a blob is shorter than its row says");
            body.accept(record);
        }
        body.accept(new byte[0]);
    }
}
