package meridian.files.meta;

import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.cluster.Table;
import meridian.s3.ObjectName;
import meridian.store.KeyValue;

/**
 * The keys of a bucket with lifecycle rules, by the time at which a rule next applies to them. A write only makes its key due at once,
 * so that requests need not evaluate the rules.
 */
public record ExpiryIndex(MetaStore meta, String bucket) {

    private static final int PAGE = 100;

    /** Returns the indexes that have rows, also those of deleted buckets. */
    public static Stream<ExpiryIndex> all(MetaStore meta) {
        return meta.names(Tables.CONTENTS)
                .filter(name -> !meta.scan(Tables.below(Tables.expiry(name)), 1).isEmpty())
                .map(name -> new ExpiryIndex(meta, name));
    }

    private static Bytes entry(String bucket, long dueMillis, String key) {
        return Bytes.utf8(Tables.expiry(bucket) + "due/" + HexFormat.of().toHexDigits(dueMillis) + key);
    }

    private static Bytes outdated(String bucket) {
        return Bytes.utf8(Tables.expiry(bucket) + "outdated");
    }

    static void keyChanged(Table.Txn txn, Bucket bucket, String key) {
        if (bucket.setting(Bucket.LIFECYCLE).isPresent()) {
            txn.put(entry(bucket.name(), 0, key), Bytes.EMPTY);
        }
    }

    static void rulesChanged(Table.Txn txn, String bucket) {
        txn.put(outdated(bucket), Bytes.EMPTY);
    }

    /**
     * Visits the keys that are due, and all keys once after a change of the rules.
     *
     * @param visitor for the bucket's current row, a function that expires a key's versions and returns when the key is due again
     */
    public void visit(Instant now, Function<Bucket, Function<String, Optional<Instant>>> visitor) {
        // This is read before the rules, so that a change between the two reads leaves the row.
        Optional<KeyValue> outdated = meta.get(outdated(bucket));
        Optional<Bucket> found = withRules(meta.get(Tables.bucket(bucket)));
        if (found.isEmpty()) {
            clear();
            return;
        }
        Function<String, Optional<Instant>> visit = visitor.apply(found.get());
        outdated.ifPresent(row -> {
            meta.forEach(
                    new Listings(meta).newest(Listings.Query.all(bucket), _ -> true),
                    item -> schedule(item.key(), visit.apply(item.key()), Optional.empty()));
            meta.update(txn -> deleteIfUnchanged(txn, row));
        });
        Bytes start = entry(bucket, 0, "");
        meta.forEach(meta.all(new KeyRange(start, entry(bucket, now.toEpochMilli(), ""))), row -> {
            String key = row.key().toUtf8().substring(start.length());
            schedule(key, visit.apply(key), Optional.of(row));
        });
    }

    private static Optional<Bucket> withRules(Optional<KeyValue> row) {
        return row.map(Bucket::of)
                .filter(found -> found.setting(Bucket.LIFECYCLE).isPresent());
    }

    /** A second row names the key's entry, so that a deleted object leaves none behind. */
    private void schedule(String key, Optional<Instant> due, Optional<KeyValue> visited) {
        Bytes pointer = Bytes.utf8(Tables.expiry(bucket) + "key/" + key);
        Optional<Bytes> next = due.map(time -> entry(bucket, time.toEpochMilli(), key));
        meta.update(txn -> {
            Optional<Bytes> before = txn.get(pointer).map(KeyValue::value);
            visited.ifPresent(row -> deleteIfUnchanged(txn, row));
            // The entry is missing if the rules have returned while the index was being cleared.
            if (before.equals(next) && (next.isEmpty() || txn.get(next.get()).isPresent())) {
                return;
            }
            // A concurrent visit may have seen a newer version. So the previous entry of a key that exists stays until
            // it is due.
            boolean exists = txn.get(Tables.object(new ObjectName(bucket, key))).isPresent();
            before.filter(_ -> !exists).ifPresent(txn::delete);
            next.ifPresent(entry -> txn.put(entry, Bytes.EMPTY));
            next.ifPresentOrElse(entry -> txn.put(pointer, entry), () -> txn.delete(pointer));
        });
    }

    private static void deleteIfUnchanged(Table.Txn txn, KeyValue row) {
        if (txn.get(row.key()).equals(Optional.of(row))) {
            txn.delete(row.key());
        }
    }

    private void clear() {
        meta.all(Tables.below(Tables.expiry(bucket)))
                .gather(Gatherers.windowFixed(PAGE))
                .forEach(rows -> meta.update(txn -> {
                    if (withRules(txn.get(Tables.bucket(bucket))).isEmpty()) {
                        rows.forEach(row -> txn.delete(row.key()));
                    }
                }));
    }
}
