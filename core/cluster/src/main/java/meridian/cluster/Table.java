package meridian.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Outcome;
import meridian.store.Comparison;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Transaction;

/** Blocking access to rows in a replicated store. A failed request throws; it never looks like an empty result. */
public abstract class Table {
    private static final int PAGE = 256;
    private static final int ATTEMPTS_MAX = 50;

    protected abstract CompletableFuture<Reply<Result.Read>> read(RangeQuery query);

    protected abstract CompletableFuture<Reply<List<KeyValue>>> readLocal(KeyRange range, int limit);

    /** For callers that must not block. */
    public abstract CompletableFuture<Reply<Store.TransactionResult>> submit(Transaction transaction);

    /** The exception for a failed request. */
    protected abstract RuntimeException failure(Reply<?> reply);

    /** Read barrier: reads use the local replica, and afterwards see all previously acknowledged writes. */
    public void catchUp() {
        await(read(RangeQuery.of(KeyRange.single(Bytes.utf8("any")))));
    }

    public final Optional<KeyValue> get(Bytes key) {
        return await(read(RangeQuery.of(KeyRange.single(key)).asSerializable())).keyValues().stream()
                .findFirst();
    }

    /** At one revision. */
    public final List<KeyValue> scan(KeyRange range, int limit) {
        return range.isEmpty() ? List.of() : await(readLocal(range, limit));
    }

    /** Page by page. */
    public final Stream<KeyValue> all(KeyRange range) {
        return all(range, PAGE);
    }

    /** Large rows need small pages. */
    public final Stream<KeyValue> all(KeyRange range, int pageRows) {
        return pages(range, pageRows, this::scan);
    }

    protected static Stream<KeyValue> pages(
            KeyRange range, int pageRows, BiFunction<KeyRange, Integer, List<KeyValue>> scan) {
        return Stream.iterate(
                        scan.apply(range, pageRows),
                        page -> !page.isEmpty(),
                        page -> page.size() < pageRows
                                ? List.of()
                                : scan.apply(new KeyRange(page.getLast().key().successor(), range.end()), pageRows))
                .flatMap(List::stream);
    }

    /** Optimistic transaction: retried if a row that it read has changed. An unknown outcome is never retried. */
    public final <T> T transact(Function<Txn, T> work) {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            Txn txn = new Txn();
            T result = work.apply(txn);
            if (await(submit(new Transaction(txn.conditions, txn.steps, List.of())))
                    .succeeded()) {
                return result;
            }
            catchUp();
        }
        throw failure(
                Reply.notApplied(Outcome.Refusal.OVERTAKEN, "the transaction conflicted " + ATTEMPTS_MAX + " times"));
    }

    public final void update(Consumer<Txn> work) {
        transact(txn -> {
            work.accept(txn);
            return true;
        });
    }

    /** It does not read its own writes. */
    public final class Txn {
        private final List<Comparison> conditions = new ArrayList<>();
        private final List<Operation> steps = new ArrayList<>();

        public Optional<KeyValue> get(Bytes key) {
            Optional<KeyValue> row = Table.this.get(key);
            require(
                    KeyRange.single(key),
                    Comparison.Relation.EQUAL,
                    row.map(KeyValue::modRevision).orElse(0L));
            return row;
        }

        /** Detects conflicting writes in the range, but not all deletions. */
        public List<KeyValue> scan(KeyRange range, int limit) {
            List<KeyValue> rows = Table.this.scan(range, limit);
            require(
                    range,
                    Comparison.Relation.LESS,
                    rows.stream().mapToLong(KeyValue::modRevision).max().orElse(0) + 1);
            return rows;
        }

        public KeyValue unchanged(KeyValue row) {
            require(KeyRange.single(row.key()), Comparison.Relation.EQUAL, row.modRevision());
            return row;
        }

        private void require(KeyRange range, Comparison.Relation relation, long revision) {
            conditions.add(new Comparison(range, Comparison.Target.MOD_REVISION, relation, revision, Bytes.EMPTY));
        }

        public void put(Bytes key, Bytes value) {
            steps.add(Operation.Put.of(key, value));
        }

        public void delete(Bytes key) {
            delete(KeyRange.single(key));
        }

        public void delete(KeyRange range) {
            steps.add(new Operation.Delete(range, false));
        }
    }

    /** Waits for a request to this or another store. */
    public final <T> T await(CompletableFuture<Reply<T>> request) {
        try {
            Reply<T> reply = request.get();
            if (reply instanceof Reply.Done<T> done) {
                return done.value();
            }
            throw failure(reply);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw failure(Reply.unknown("the thread was interrupted"));
        } catch (ExecutionException e) {
            throw new CompletionException(e.getCause());
        }
    }
}
