package meridian.cache.durable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.cache.data.Keyspace;
import meridian.cluster.SystemState;
import meridian.store.Comparison;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Transaction;

/**
 * Reads and writes {@link Row}s. A row with an expiry has a second key in a time index, exactly as long as it has that
 * expiry.
 */
record Rows(SystemState state) {
    /** Each takes up to three of the 128 steps that a transaction may have. */
    static final int AT_ONCE = 40;

    private static final Bytes VALUES = Bytes.utf8(DurableKeys.VALUES);
    private static final Bytes ENDS = Bytes.utf8(DurableKeys.EXPIRY_INDEX);

    private static Bytes valueKey(Bytes name) {
        return Bytes.wrap(new ByteWriter(VALUES.length() + name.length())
                .raw(VALUES.array())
                .raw(name.array())
                .toArray());
    }

    private static Bytes indexKey(long end, Bytes name) {
        return Bytes.wrap(ByteBuffer.allocate(ENDS.length() + Long.BYTES + name.length())
                .put(ENDS.array())
                .putLong(end)
                .put(name.array())
                .array());
    }

    /** Atomic and linearizable. */
    CompletableFuture<Reply<List<Row>>> read(List<Bytes> names) {
        List<Operation> reads = names.stream()
                .<Operation>map(name -> new Operation.Read(RangeQuery.of(KeyRange.single(valueKey(name)))))
                .toList();
        return state.submit(new Transaction(List.of(), reads, List.of()))
                .thenApply(reply -> reply.map(found -> IntStream.range(0, names.size())
                        .mapToObj(i ->
                                row(names.get(i), (Result.Read) found.results().get(i)))
                        .toList()));
    }

    private static Row row(Bytes name, Result.Read read) {
        if (read.keyValues().isEmpty()) {
            return new Row(name, Bytes.EMPTY, Keyspace.NEVER, 0);
        }
        KeyValue found = read.keyValues().getFirst();
        ByteReader in = new ByteReader(found.value().array());
        return new Row(name, in.bytes(), in.varint(), found.modRevision());
    }

    /** Completes with false if one of them has changed since it was read. */
    CompletableFuture<Reply<Boolean>> replace(List<Row> before, List<Row> after) {
        List<Comparison> unchanged = before.stream()
                .map(row -> isAt(valueKey(row.name()), row.revision()))
                .toList();
        List<Operation> steps = new ArrayList<>();
        for (int i = 0; i < before.size(); i++) {
            if (!before.get(i).equals(after.get(i))) {
                replace(before.get(i), after.get(i), steps);
            }
        }
        return state.submit(new Transaction(unchanged, steps, List.of()))
                .thenApply(reply -> reply.map(Store.TransactionResult::succeeded));
    }

    private static void replace(Row before, Row after, List<Operation> steps) {
        Bytes name = after.name();
        byte[] value = new ByteWriter(after.packed().length())
                .bytes(after.packed())
                .varint(after.end())
                .toArray();
        steps.add(
                after.packed().isEmpty()
                        ? delete(valueKey(name))
                        : Operation.Put.of(valueKey(name), Bytes.wrap(value)));
        if (before.expires() && before.end() != after.end()) {
            steps.add(delete(indexKey(before.end(), name)));
        }
        if (after.expires() && before.end() != after.end()) {
            steps.add(Operation.Put.of(indexKey(after.end(), name), name));
        }
    }

    /** Removes some that have expired. Completes with whether there are more. */
    CompletableFuture<Boolean> removeExpired(long now) {
        RangeQuery over =
                RangeQuery.of(new KeyRange(ENDS, indexKey(now, Bytes.EMPTY))).withLimit(AT_ONCE);
        return state.submit(Transaction.of(new Operation.Read(over.asSerializable())))
                .thenApply(reply ->
                        reply.map(found -> (Result.Read) found.results().getFirst()))
                .thenCompose(reply -> {
                    if (!(reply instanceof Reply.Done<Result.Read> done)
                            || done.value().keyValues().isEmpty()) {
                        return CompletableFuture.completedFuture(false);
                    }
                    List<Operation> removals =
                            done.value().keyValues().stream().map(Rows::removal).toList();
                    return state.submit(new Transaction(List.of(), removals, List.of()))
                            .thenApply(removed -> removed instanceof Reply.Done<?>
                                    && done.value().more());
                });
    }

    private static Operation removal(KeyValue index) {
        return new Operation.Nested(new Transaction(
                List.of(isAt(index.key(), index.modRevision())),
                List.of(delete(index.key()), delete(valueKey(index.value()))),
                List.of()));
    }

    private static Comparison isAt(Bytes key, long revision) {
        return new Comparison(
                KeyRange.single(key), Comparison.Target.MOD_REVISION, Comparison.Relation.EQUAL, revision, Bytes.EMPTY);
    }

    private static Operation delete(Bytes key) {
        return new Operation.Delete(KeyRange.single(key), false);
    }
}
