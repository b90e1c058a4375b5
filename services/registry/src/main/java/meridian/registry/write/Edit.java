package meridian.registry.write;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.cluster.Rpc;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.Permissions;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.Row;
import meridian.registry.catalog.Stored;

/** One atomic write in progress. It reads its own changes. */
public final class Edit {
    private static final Rpc.Codec<Row> ROWS = Rpc.Codec.json(Row.class);
    private static final int RESULT_BYTES_MAX = 2 << 20;

    private final long index;
    private final Permissions permissions;
    private final boolean full;
    private final SortedSet<Bytes> changed = new TreeSet<>();
    private final List<Stored<Row>> results = new ArrayList<>();
    private long resultBytes;
    private Catalog catalog;

    /** @param index of this write */
    public Edit(Catalog catalog, long index, Permissions permissions, boolean full) {
        this.catalog = catalog;
        this.full = full;
        this.index = index;
        this.permissions = permissions;
    }

    public Catalog catalog() {
        return catalog;
    }

    /** The primary keys of the rows that it has written or deleted. */
    public SortedSet<Bytes> changed() {
        return changed;
    }

    public List<Stored<Row>> results() {
        return results;
    }

    Permissions permissions() {
        return permissions;
    }

    /** Whether the registry has reached its memory limit. */
    boolean isFull() {
        return full;
    }

    /** Whether a node makes this write itself. */
    boolean isInternal() {
        return permissions.caller() instanceof Caller.Node;
    }

    /** An unchanged row is not written. Returns whether it has changed. */
    boolean put(Row row) {
        boolean differs = catalog.get(Row.class, row.primaryKey())
                .filter(old -> old.row().equals(row))
                .isEmpty();
        if (differs) {
            overwrite(row);
        }
        return differs;
    }

    void overwrite(Row row) {
        long created = catalog.get(Row.class, row.primaryKey())
                .map(Stored::createIndex)
                .orElse(index);
        catalog = catalog.with(Stored.of(row, created, index, ROWS.encode().apply(row)));
        changed.add(row.primaryKey());
    }

    void delete(Bytes key) {
        if (modifyIndex(key) != 0) {
            catalog = catalog.without(key);
            changed.add(key);
        }
    }

    /** 0 if the row does not exist. */
    long modifyIndex(Bytes key) {
        return catalog.get(Row.class, key).map(Stored::modifyIndex).orElse(0L);
    }

    /** Returns a row to the caller, as it is now. */
    void output(Bytes key) {
        Stored<Row> row = catalog.get(Row.class, key).orElseThrow();
        resultBytes += row.bytes();
        if (resultBytes > RESULT_BYTES_MAX) {
            throw RegistryException.tooLarge("The results exceed " + RESULT_BYTES_MAX + " bytes.");
        }
        results.add(row);
    }
}
