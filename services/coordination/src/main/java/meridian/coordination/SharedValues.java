package meridian.coordination;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Limit;
import meridian.store.KeyValue;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.StoreError;

/** The shared values that this node's clients are changing. */
final class SharedValues {
    private final Store store;
    private final Limit changes;
    private final ReferenceCounted<Bytes, SharedValue> open;
    private final AtomicInteger underWay = new AtomicInteger();

    SharedValues(Store store, CoordinationConfig config) {
        this.store = store;
        this.changes = config.waiters();
        this.open = new ReferenceCounted<>(key -> new SharedValue(key, store, config.attempts()), _ -> {});
    }

    CompletableFuture<Reply<SharedReference.Change>> change(Bytes key, SharedValue.Update change) {
        int number = underWay.incrementAndGet();
        if (!changes.allows(number)) {
            underWay.decrementAndGet();
            return CompletableFuture.completedFuture(new Reply.Refused<>(new StoreError.TooManyRequests(changes)));
        }
        CompletableFuture<Reply<SharedReference.Change>> response =
                open.enter(key).change(change);
        response.whenComplete((_, _) -> {
            open.leave(key);
            underWay.decrementAndGet();
        });
        return response;
    }

    /** Linearizable. Not applied if there is no leader. */
    CompletableFuture<Reply<Optional<Bytes>>> get(Bytes key) {
        return TxnOps.read(store, KeyRange.single(key))
                .thenApply(outcome -> outcome.map(
                        read -> read.keyValues().stream().findFirst().map(KeyValue::value)));
    }
}
