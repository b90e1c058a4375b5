package meridian.coordination;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.base.Invariant;
import meridian.base.KeyRange;
import meridian.base.Outcome.Refusal;
import meridian.store.Comparison;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Store.TransactionResult;
import meridian.store.Transaction;

/** Building blocks of the recipes' transactions. */
final class TxnOps {
    private TxnOps() {}

    static Comparison isEmpty(KeyRange range) {
        return compare(range, Comparison.Target.CREATE_REVISION, Comparison.Relation.EQUAL, 0);
    }

    static Comparison isThere(Bytes key) {
        return compare(KeyRange.single(key), Comparison.Target.CREATE_REVISION, Comparison.Relation.GREATER, 0);
    }

    /** @param createRevision 0 for a key that does not exist */
    static Comparison wasCreatedAt(Bytes key, long createRevision) {
        return compare(
                KeyRange.single(key), Comparison.Target.CREATE_REVISION, Comparison.Relation.EQUAL, createRevision);
    }

    /** True if no key in this range is ahead of the ticket. */
    static Comparison isFirst(KeyRange range, Ticket ticket) {
        return compare(range, Comparison.Target.CREATE_REVISION, Comparison.Relation.GREATER, ticket.revision() - 1);
    }

    /** @param modRevision 0 for a key that does not exist */
    static Comparison isUnchanged(Bytes key, long modRevision) {
        return compare(KeyRange.single(key), Comparison.Target.MOD_REVISION, Comparison.Relation.EQUAL, modRevision);
    }

    private static Comparison compare(
            KeyRange range, Comparison.Target target, Comparison.Relation relation, long number) {
        return new Comparison(range, target, relation, number, Bytes.EMPTY);
    }

    static Comparison says(Bytes key, Comparison.Relation relation, Bytes value) {
        return new Comparison(KeyRange.single(key), Comparison.Target.VALUE, relation, 0, value);
    }

    static Operation put(Bytes key, Bytes value, long lease) {
        return new Operation.Put(key, value, lease, false, false, false);
    }

    /** Changes a key's value and keeps its lease. */
    static Operation rewrite(Bytes key, Bytes value) {
        return new Operation.Put(key, value, 0, false, false, true);
    }

    /** Rewrites the same value and lease. */
    static Operation rewrite(Bytes key) {
        return new Operation.Put(key, Bytes.EMPTY, 0, false, true, true);
    }

    static Operation delete(Bytes key) {
        return new Operation.Delete(KeyRange.single(key), false);
    }

    static Operation read(Bytes key) {
        return new Operation.Read(RangeQuery.of(KeyRange.single(key)));
    }

    static Operation nested(List<Comparison> comparisons, List<Operation> then, List<Operation> otherwise) {
        return new Operation.Nested(new Transaction(comparisons, then, otherwise));
    }

    /** Puts a key if it does not exist, and otherwise reads it. */
    static Operation putOrRead(Bytes key, Operation put) {
        return nested(List.of(wasCreatedAt(key, 0)), List.of(put), List.of(read(key)));
    }

    /** What a read within a transaction found. */
    static List<KeyValue> found(Result result) {
        Invariant.check(result instanceof Result.Read, "a read returned an unexpected result");
        return ((Result.Read) result).keyValues();
    }

    /** Whether it took a branch that writes, directly or nested. */
    static boolean changed(TransactionResult result) {
        return result.succeeded()
                || result.results().stream()
                        .anyMatch(
                                step -> step instanceof Result.Nested(boolean succeeded, List<Result> _) && succeeded);
    }

    /** Linearizable. */
    static CompletableFuture<Reply<Result.Read>> read(Store store, KeyRange range) {
        return responded(store.read(RangeQuery.of(range)));
    }

    /** A failed read is never "unknown": it changed nothing. */
    static <T> CompletableFuture<Reply<T>> responded(CompletableFuture<Reply<T>> reading) {
        return reading.exceptionally(problem -> Reply.notApplied(Refusal.NO_LEADER, String.valueOf(problem)));
    }

    /** Runs the transaction; returns whether it changed something. */
    static CompletableFuture<Reply<Boolean>> perform(Store store, Transaction transaction) {
        return store.transact(transaction).thenApply(outcome -> outcome.map(TxnOps::changed));
    }

    /** Parses a decimal number, or returns the fallback. */
    static long number(Bytes value, long otherwise) {
        try {
            return Long.parseLong(value.toUtf8());
        } catch (NumberFormatException _) {
            return otherwise;
        }
    }
}
