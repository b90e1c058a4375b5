package meridian.store;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.state.View;

/**
 * Reads the newest state, or this node's state if there is no leader.
 *
 * @param isLed whether the group has a leader
 */
record ReplicatedKeyBrowser(Reader reader, Caller caller, BooleanSupplier isLed) implements KeyBrowser {
    @Override
    public CompletableFuture<Reply<Listing>> list(ListQuery sample) {
        return request(KeyRange.prefix(sample.prefix()), view -> view.list(sample));
    }

    @Override
    public CompletableFuture<Reply<History>> history(Bytes key, int limit) {
        return request(KeyRange.single(key), view -> view.history(key, limit));
    }

    private <T> CompletableFuture<Reply<T>> request(KeyRange range, Function<View, T> question) {
        Function<View, Reply<T>> allowed = view -> view.authorizer(caller)
                .read(range)
                .<Reply<T>>map(Reply.Refused::new)
                .orElseGet(() -> new Reply.Done<>(question.apply(view), Reader.header(view)));
        if (!isLed.getAsBoolean()) {
            return reader.local(false, allowed);
        }
        return reader.linearizable(false, allowed)
                .thenCompose(reply -> reply instanceof Reply.NotApplied<T>
                        ? reader.local(false, allowed)
                        : CompletableFuture.completedFuture(reply));
    }
}
