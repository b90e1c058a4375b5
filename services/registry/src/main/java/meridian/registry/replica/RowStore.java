package meridian.registry.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Gatherers;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.cluster.Rpc;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.Row;
import meridian.registry.catalog.Snapshot;
import meridian.registry.catalog.Stored;
import meridian.store.Comparison;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Transaction;

/** The catalog's form in the system state: its rows, and one key with its index, which every write compares and sets. */
final class RowStore {
    static final Bytes INDEX = Bytes.utf8("index");

    /** The store limits each list of a transaction to 128 steps, less those of the list around it. */
    private static final int STEPS_PER_LIST = 64;

    private static final Rpc.Codec<Row> ROWS = Rpc.Codec.json(Row.class);

    private RowStore() {}

    static long decodeIndex(Optional<Bytes> value) {
        return value.map(text -> Long.parseLong(text.toUtf8())).orElse(Snapshot.EMPTY.index());
    }

    static Stored<Row> decode(Bytes value) {
        ByteReader reader = new ByteReader(value.array());
        byte[] json = reader.byteArray();
        return Stored.of(ROWS.decode().apply(json), reader.varint(), reader.varint(), json);
    }

    private static Bytes encode(Stored<?> row) {
        return new ByteWriter(row.bytes() + 32)
                .bytes(ROWS.encode().apply(row.row()))
                .varint(row.createIndex())
                .varint(row.modifyIndex())
                .toBytes();
    }

    /** The steps that store these rows of the catalog. Adjacent deletions become one, so a tree of any size can be deleted. */
    static List<Operation> steps(SortedSet<Bytes> changed, Catalog catalog) {
        List<Operation> steps = new ArrayList<>();
        for (Bytes key : changed) {
            Optional<Stored<Row>> row = catalog.get(Row.class, key);
            if (row.isPresent()) {
                steps.add(Operation.Put.of(key, encode(row.get())));
            } else if (!steps.isEmpty()
                    && steps.getLast() instanceof Operation.Delete last
                    && !catalog.hasRowBetween(last.range().start(), key)) {
                steps.set(
                        steps.size() - 1,
                        new Operation.Delete(new KeyRange(last.range().start(), key.successor()), false));
            } else {
                steps.add(new Operation.Delete(KeyRange.single(key), false));
            }
        }
        return steps;
    }

    /** Their size in a transaction, with a minimum that also bounds their number. */
    static long cost(List<Operation> steps) {
        return steps.stream()
                .mapToLong(step -> 400
                        + switch (step) {
                            case Operation.Put put ->
                                put.key().length() + put.value().length();
                            case Operation.Delete(KeyRange range, boolean _) ->
                                range.start().length() + range.end().length();
                            case Operation.Read _, Operation.Nested _ -> 0;
                        })
                .sum();
    }

    /** Without steps it is a linearizable read, which confirms that the index is current. */
    static Transaction transaction(long expected, long next, List<Operation> steps) {
        Comparison unchanged = expected == Snapshot.EMPTY.index()
                ? new Comparison(
                        KeyRange.single(INDEX), Comparison.Target.VERSION, Comparison.Relation.EQUAL, 0, Bytes.EMPTY)
                : new Comparison(
                        KeyRange.single(INDEX),
                        Comparison.Target.VALUE,
                        Comparison.Relation.EQUAL,
                        0,
                        Bytes.utf8(Long.toString(expected)));
        List<Operation> all = new ArrayList<>(
                List.of(steps.isEmpty() ? readIndex() : Operation.Put.of(INDEX, Bytes.utf8(Long.toString(next)))));
        steps.stream()
                .gather(Gatherers.windowFixed(STEPS_PER_LIST))
                .forEach(some -> all.add(new Operation.Nested(new Transaction(List.of(), some, List.of()))));
        return new Transaction(List.of(unchanged), all, List.of());
    }

    static Operation readIndex() {
        return new Operation.Read(RangeQuery.of(KeyRange.single(INDEX)));
    }
}
