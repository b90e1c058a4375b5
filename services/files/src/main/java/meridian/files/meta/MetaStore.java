package meridian.files.meta;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import meridian.base.KeyRange;
import meridian.base.Outcome;
import meridian.cluster.Table;
import meridian.s3.S3Error;
import meridian.store.KeyValue;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Transaction;

/** The metadata space. Failures are S3 errors. A request begins with {@link #catchUp}. */
public final class MetaStore extends Table {
    private final Supplier<Store> store;

    public MetaStore(Supplier<Store> store) {
        this.store = store;
    }

    @Override
    protected CompletableFuture<Reply<Result.Read>> read(RangeQuery query) {
        return store().read(query);
    }

    @Override
    protected CompletableFuture<Reply<List<KeyValue>>> readLocal(KeyRange range, int limit) {
        return store().scan(range, limit);
    }

    @Override
    public CompletableFuture<Reply<Store.TransactionResult>> submit(Transaction transaction) {
        return store().transact(transaction);
    }

    private Store store() {
        S3Error.ServiceUnavailable.unless(!Thread.currentThread().isInterrupted(), "The node is stopping.");
        return store.get();
    }

    @Override
    protected RuntimeException failure(Reply<?> reply) {
        return switch (reply) {
            case Reply.NotApplied<?> failed
            when failed.refusal() == Outcome.Refusal.OVERTAKEN ->
                S3Error.SlowDown.because("Too many concurrent changes: " + failed.message());
            case Reply.NotApplied<?> failed ->
                S3Error.ServiceUnavailable.because("The change was not applied: " + failed.message());
            case Reply.Unknown<?> unknown ->
                S3Error.InternalError.because("The outcome is unknown: " + unknown.message());
            case Reply.Refused<?> refused ->
                S3Error.ServiceUnavailable.because("The metadata space refused the request: " + refused.error());
            case Reply.Done<?> done -> new IllegalArgumentException("Not a failure: " + done);
        };
    }
}
