package meridian.coordination;

import static meridian.coordination.CoordinationFixture.bytes;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.base.Urgency;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Transaction;

/** etcd 3.4's bug: the waiter that becomes first is assumed to still exist. */
final class TrustingStore extends RelayedStore {
    private final Map<Bytes, Long> created = new HashMap<>();

    TrustingStore(Store store) {
        super(store);
    }

    @Override
    public CompletableFuture<Reply<TransactionResult>> transact(Transaction transaction, Urgency urgency) {
        return super.transact(transaction, urgency).thenApply(outcome -> {
            if (outcome instanceof Reply.Done<TransactionResult>(TransactionResult _, Reply.Header header)
                    && transaction.then().getFirst() instanceof Operation.Put put) {
                created.put(put.key(), header.revision());
            }
            return outcome;
        });
    }

    @Override
    public CompletableFuture<Reply<Result.Read>> read(RangeQuery query, Duration lag) {
        Long revision =
                isOneKey(query, bytes("job/")) ? created.get(query.range().start()) : null;
        if (revision == null) {
            return super.read(query, lag);
        }
        KeyValue believed = new KeyValue(query.range().start(), Bytes.EMPTY, revision, revision, 1, 0);
        return super.read(query, lag).thenApply(reply -> switch (reply) {
            case Reply.Done<Result.Read>(Result.Read _, Reply.Header header) ->
                new Reply.Done<>(new Result.Read(List.of(believed), 1, false), header);
            case Reply<Result.Read> other -> other;
        });
    }
}
