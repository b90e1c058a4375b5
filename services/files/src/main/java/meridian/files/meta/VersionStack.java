package meridian.files.meta;

import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import meridian.base.Bytes;
import meridian.cluster.Table;
import meridian.files.chunk.Uid;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.store.KeyValue;

/** The versions of one key within a transaction. An instance makes one change. */
final class VersionStack {
    private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");

    final Bucket bucket;
    final Optional<KeyValue> newestRow;
    private final MetaStore meta;
    private final Table.Txn txn;
    private final ObjectName name;
    private final Optional<ObjectVersion> newest;

    VersionStack(MetaStore meta, Table.Txn txn, ObjectName name) {
        this.meta = meta;
        this.txn = txn;
        this.name = name;
        this.bucket = Buckets.get(txn, name.bucket());
        this.newestRow = txn.get(Tables.object(name));
        this.newest = newestRow.map(ObjectVersion::of);
    }

    /** @param id empty for the newest */
    static Optional<KeyValue> find(MetaStore meta, ObjectName name, String id) {
        Supplier<Optional<KeyValue>> newest = () -> meta.get(Tables.object(name))
                .filter(row -> id.isEmpty() || ObjectVersion.of(row).id().equals(id));
        // It may become the newest between the two reads.
        return id.isEmpty()
                ? newest.get()
                : newest.get().or(() -> older(meta, name, id)).or(newest);
    }

    private static Optional<KeyValue> older(MetaStore meta, ObjectName name, String id) {
        return id.equals(ObjectVersion.NULL)
                ? meta.all(Tables.versions(name))
                        .filter(row -> !ObjectVersion.of(row).versioned())
                        .findFirst()
                : meta.get(Tables.version(name, time(id)));
    }

    static long time(String id) {
        S3Error.InvalidArgument.unless(ID.matcher(id).matches(), "Invalid version id.");
        return HexFormat.fromHexDigitsToLong(id);
    }

    Optional<ObjectVersion> newest() {
        return newest;
    }

    /** @param shared whether another version has the same body */
    ObjectVersion push(ObjectVersion draft, long now, boolean shared) {
        ObjectVersion next = new ObjectVersion(
                Math.max(now, newest.map(ObjectVersion::time).orElse(0L) + 1),
                bucket.keepsVersions(),
                draft.body(),
                draft.size(),
                draft.digests(),
                draft.labels(),
                draft.embedded());
        Optional<ObjectVersion> replaced = newest.filter(old -> !old.versioned() && !next.versioned());
        if (newest.isPresent() && replaced.isEmpty()) {
            txn.put(Tables.version(name, newest.get().time()), newest.get().encode());
            replaced = next.versioned()
                    ? replaced
                    : older(meta, name, ObjectVersion.NULL).map(this::take);
        }
        txn.put(Tables.object(name), next.encode());
        changed(
                Optional.of(next),
                next.size() - replaced.map(ObjectVersion::size).orElse(0L));
        Uid released = replaced.map(ObjectVersion::storedBody).orElse(Uid.NONE);
        if (!released.equals(next.storedBody())) {
            count(released, -1);
            count(shared ? next.storedBody() : Uid.NONE, 1);
        }
        return next;
    }

    /** Deletes permanently. The previous version becomes the newest. */
    ObjectVersion remove(KeyValue row) {
        Optional<KeyValue> before = row.key().equals(Tables.object(name))
                ? meta.scan(Tables.versions(name), 1).stream().findFirst()
                : Optional.empty();
        before.ifPresentOrElse(
                older -> txn.put(txn.unchanged(row).key(), take(older).encode()), () -> take(row));
        count(ObjectVersion.of(row).storedBody(), -1);
        changed(
                row.key().equals(Tables.object(name)) ? before.map(ObjectVersion::of) : newest,
                -ObjectVersion.of(row).size());
        return ObjectVersion.of(row);
    }

    private void changed(Optional<ObjectVersion> nextNewest, long moreBytes) {
        Queues.count(txn, bucket.name(), visible(nextNewest) - visible(newest), moreBytes);
        ExpiryIndex.keyChanged(txn, bucket, name.key());
    }

    private static long visible(Optional<ObjectVersion> version) {
        return version.filter(found -> !found.isMarker()).isPresent() ? 1 : 0;
    }

    private ObjectVersion take(KeyValue row) {
        txn.delete(txn.unchanged(row).key());
        return ObjectVersion.of(row);
    }

    /** If the body is gone, so is the version that led here, and the transaction fails. */
    private void count(Uid body, int more) {
        if (body.equals(Uid.NONE)) {
            return;
        }
        txn.get(Tables.body(name.bucket(), body)).map(Manifest::of).ifPresent(manifest -> {
            if (manifest.references() + more > 0) {
                txn.put(
                        Tables.body(name.bucket(), body),
                        new Manifest(manifest.references() + more, manifest.inline(), manifest.extents()).encode());
                return;
            }
            txn.delete(Tables.body(name.bucket(), body));
            if (manifest.extents().size() == 1) {
                // Without a range, the transaction can share a commit.
                Bytes key = Tables.part(body, manifest.extents().getFirst().part());
                Queues.announce(txn, txn.get(key).map(BodyPart::of).stream().toList());
                txn.delete(key);
            } else if (!manifest.extents().isEmpty()) {
                BodyPart.deleteAll(txn, body);
            }
        });
    }
}
