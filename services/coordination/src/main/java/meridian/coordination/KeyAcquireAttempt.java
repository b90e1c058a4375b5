package meridian.coordination;

import java.util.List;
import meridian.base.Urgency;
import meridian.store.Operation;
import meridian.store.Reply;
import meridian.store.Store.TransactionResult;
import meridian.store.Transaction;

/** An attempt with a session's single key under a name: to get a lock, or to lead. */
final class KeyAcquireAttempt extends Acquiring {
    KeyAcquireAttempt(Claim<Acquisition> claim, QueuedResource resource, Keys keys, AcquireRequest request) {
        super(claim, resource, keys, request);
    }

    /**
     * Acquires immediately if the queue is empty; otherwise enqueues its key, unless the session's key is already
     * there.
     */
    @Override
    void begin() {
        Operation put = TxnOps.put(key(), mode().value(), lease);
        Transaction transaction = new Transaction(
                List.of(TxnOps.isEmpty(keys.all())), List.of(put), List.of(TxnOps.putOrRead(key(), put)));
        store.transact(transaction, urgency()).thenAccept(this::entered);
    }

    /** At the end of a long queue an entry has no effect until others release, so it is batched with their writes. */
    private Urgency urgency() {
        boolean isLong = queues.peek(keys).filter(WaitQueue::isLong).isPresent();
        return mayWait() && isLong ? Urgency.WITH_OTHERS : Urgency.AT_ONCE;
    }

    private void entered(Reply<TransactionResult> outcome) {
        if (!(outcome instanceof Reply.Done<TransactionResult>(TransactionResult result, Reply.Header header))) {
            claim.end(outcome.failure());
        } else {
            entered(result.succeeded(), result.results(), header);
        }
    }
}
