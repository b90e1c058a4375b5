package meridian.store.apply;

import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.rocks.BatchBuilder;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.Scan;
import meridian.store.rocks.Stored;

/**
 * The catalogue of regions and spaces, as rows whose content is opaque to the store. It is immutable. The log and the disk get only the
 * rows that change.
 *
 * @param version counts the changes
 */
public record CatalogueRows(long version, SortedMap<Bytes, Bytes> rows) {
    static final CatalogueRows EMPTY = new CatalogueRows(0, Collections.emptySortedMap());

    /** The key of the version in {@link ColumnFamily#META}, and the prefix of the rows' keys. */
    private static final Bytes KEY = Bytes.utf8("c");

    /** Returns the rows that differ in the next content. A row that is to be deleted has an empty value. */
    public SortedMap<Bytes, Bytes> changesTo(Map<Bytes, Bytes> next) {
        SortedMap<Bytes, Bytes> changes = new TreeMap<>(next);
        rows.forEach((key, value) -> {
            if (!changes.remove(key, value)) {
                changes.putIfAbsent(key, Bytes.EMPTY);
            }
        });
        return changes;
    }

    CatalogueRows with(Map<Bytes, Bytes> changes) {
        SortedMap<Bytes, Bytes> next = new TreeMap<>(rows);
        changes.forEach((key, value) -> next.compute(key, (_, _) -> value.isEmpty() ? null : value));
        return new CatalogueRows(version + 1, next);
    }

    void write(BatchBuilder batch, CatalogueRows before) {
        if (version == before.version) {
            return;
        }
        batch.put(
                ColumnFamily.META,
                KEY.array(),
                new ByteWriter(Long.BYTES).u64(version).toArray());
        before.changesTo(rows).forEach((key, value) -> {
            if (value.isEmpty()) {
                batch.delete(ColumnFamily.META, KEY.concat(key).array());
            } else {
                batch.put(ColumnFamily.META, KEY.concat(key).array(), value.array());
            }
        });
    }

    static CatalogueRows read(Stored stored) {
        SortedMap<Bytes, Bytes> rows = new TreeMap<>();
        try (Scan scan = stored.scan(
                ColumnFamily.META, KEY.array(), KeyRange.prefix(KEY).end().array())) {
            for (; scan.isValid(); scan.next()) {
                byte[] key = scan.key();
                rows.put(Bytes.wrap(Arrays.copyOfRange(key, KEY.length(), key.length)), Bytes.wrap(scan.value()));
            }
        }
        Bytes version = rows.remove(Bytes.EMPTY);
        return version == null ? EMPTY : new CatalogueRows(new ByteReader(version.array()).u64(), rows);
    }
}
