package meridian.cluster;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.KeyValue;

/** One key of a table, whose value is JSON. Reads without a transaction are from the local replica. */
public final class JsonRow<T> {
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
        txn.put(key, Bytes.wrap(codec.encode().apply(value)));
    }

    public void delete(Table.Txn txn) {
        txn.delete(key);
    }

    /** The rows that have this key as their prefix, by suffix. */
    public Map<String, T> below() {
        Map<String, T> rows = new TreeMap<>();
        table.all(KeyRange.prefix(key))
                .forEach(row -> rows.put(row.key().toUtf8().substring(key.length()), decode(row)));
        return rows;
    }

    private T decode(KeyValue row) {
        return codec.decode().apply(row.value().array());
    }
}
