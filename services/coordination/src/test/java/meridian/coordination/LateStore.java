package meridian.coordination;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.base.Urgency;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.Transaction;

/** A store that applies requests immediately, but after the first few holds its responses until released. */
final class LateStore extends RelayedStore {
    private final AtomicInteger prompt;
    private final CompletableFuture<Void> responses = new CompletableFuture<>();

    /** @param prompt how many transactions get an immediate response */
    LateStore(Store store, int prompt) {
        super(store);
        this.prompt = new AtomicInteger(prompt);
    }

    @Override
    public CompletableFuture<Reply<TransactionResult>> transact(Transaction transaction, Urgency urgency) {
        CompletableFuture<Reply<TransactionResult>> done = super.transact(transaction, urgency);
        return prompt.getAndDecrement() > 0 ? done : done.thenCombine(responses, (outcome, _) -> outcome);
    }

    void respond() {
        responses.complete(null);
    }
}
