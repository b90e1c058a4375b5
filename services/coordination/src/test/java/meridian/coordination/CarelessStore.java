package meridian.coordination;

import static meridian.coordination.CoordinationFixture.bytes;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import meridian.base.Bytes;
import meridian.base.Urgency;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Transaction;

/** Store wrapper that injects the bugs of a careless recipe. */
final class CarelessStore extends RelayedStore {
    private final UnaryOperator<Transaction> change;
    private final UnaryOperator<RangeQuery> sample;

    private CarelessStore(Store store, UnaryOperator<Transaction> change, UnaryOperator<RangeQuery> sample) {
        super(store);
        this.change = change;
        this.sample = sample;
    }

    /** Numbers are written without compare-and-swap. */
    static Store withoutConditionOnNumbers(Store store) {
        return writing(store, transaction -> unconditional(transaction, bytes("count")));
    }

    /** A full round is recorded without compare-and-swap. */
    static Store withoutConditionOnRounds(Store store) {
        return writing(store, transaction -> unconditional(transaction, bytes("meet/round")));
    }

    /** Every permit key holds 1, whatever was requested. */
    static Store withOnePermitEach(Store store) {
        return writing(store, transaction -> withValues(transaction, bytes("pool/"), bytes("1")));
    }

    /** Every lock request is granted, regardless of other holders. */
    static Store withoutConditionOnLocks(Store store) {
        return writing(store, transaction -> unconditional(transaction, bytes("doc/")));
    }

    /** Latches are read from the node's possibly stale state. */
    static Store withSerializableLatches(Store store) {
        return new CarelessStore(
                store,
                UnaryOperator.identity(),
                query -> isOneKey(query, bytes("gate")) ? query.asSerializable() : query);
    }

    private static Store writing(Store store, UnaryOperator<Transaction> change) {
        return new CarelessStore(store, change, UnaryOperator.identity());
    }

    @Override
    public CompletableFuture<Reply<TransactionResult>> transact(Transaction transaction, Urgency urgency) {
        return super.transact(change.apply(transaction), urgency);
    }

    @Override
    public CompletableFuture<Reply<Result.Read>> read(RangeQuery query) {
        return super.read(sample.apply(query));
    }

    /** Drops the comparisons on keys with this prefix. */
    private static Transaction unconditional(Transaction transaction, Bytes prefix) {
        return new Transaction(
                transaction.comparisons().stream()
                        .filter(it -> !it.range().start().startsWith(prefix))
                        .toList(),
                transaction.then(),
                transaction.otherwise());
    }

    /** Replaces the values of all session keys with this prefix. */
    private static Transaction withValues(Transaction transaction, Bytes prefix, Bytes value) {
        return new Transaction(
                transaction.comparisons(),
                withValues(transaction.then(), prefix, value),
                withValues(transaction.otherwise(), prefix, value));
    }

    private static List<Operation> withValues(List<Operation> steps, Bytes prefix, Bytes value) {
        return steps.stream()
                .<Operation>map(step -> switch (step) {
                    case Operation.Put put
                    when put.key().startsWith(prefix) && put.lease() != 0 ->
                        new Operation.Put(put.key(), value, put.lease(), false, false, false);
                    case Operation.Nested(Transaction nested) ->
                        new Operation.Nested(withValues(nested, prefix, value));
                    case Operation.Put _, Operation.Delete _, Operation.Read _ -> step;
                })
                .toList();
    }
}
