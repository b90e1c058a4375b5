package meridian.cluster;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.server.Json;
import meridian.server.RequestMemory;
import meridian.store.KeyValue;

/**
 * One key of a table, whose value is JSON. Reads without a transaction are from the local replica. The value must not
 * have an {@link meridian.server.ApplicationText}.
 */
public final class JsonRow<T> {
    /** A page is charged only after it has been read, so it is small. */
    private static final int PAGE_ROWS = 8;

    /** A row is read, and then decoded into objects that take more than its text. */
    private static final int MEMORY_PER_BYTE = 3;

    private final Table table;
    private final Bytes key;
    private final Rpc.Codec<T> codec;

    public JsonRow(Table table, String key, Class<T> type) {
        this.table = table;
        this.key = Bytes.utf8(key);
        this.codec = Rpc.Codec.json(type);
    }

    public Optional<T> get() {
        return table.get(key).map(this::decode);
    }

    public Optional<T> get(Table.Txn txn) {
        return txn.get(key).map(this::decode);
    }

    public void put(Table.Txn txn, T value) {
        txn.put(key, Bytes.wrap(Json.encodeShared(value)));
    }

    public void delete(Table.Txn txn) {
        txn.delete(key);
    }

    /** Returns the rows that have this key as their prefix, by suffix. They are charged to the current request. */
    public Map<String, T> below() {
        Map<String, T> rows = new TreeMap<>();
        table.all(KeyRange.prefix(key), PAGE_ROWS).forEach(row -> {
            RequestMemory.charge((long) MEMORY_PER_BYTE * row.value().length());
            rows.put(row.key().toUtf8().substring(key.length()), decode(row));
        });
        return rows;
    }

    private T decode(KeyValue row) {
        return codec.decode().apply(row.value().array());
    }
}
