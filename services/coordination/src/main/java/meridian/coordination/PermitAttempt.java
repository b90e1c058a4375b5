package meridian.coordination;

import java.util.List;
import meridian.base.Bytes;
import meridian.base.Outcome.Refusal;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store.TransactionResult;
import meridian.store.Transaction;

/** An attempt to get permits. Each has its own key, so a session may have several. */
final class PermitAttempt extends Acquiring {
    private final AcquireMode.Permits permits;

    PermitAttempt(
            Claim<Acquisition> claim,
            QueuedResource resource,
            Keys keys,
            AcquireRequest request,
            AcquireMode.Permits permits) {
        super(claim, resource, keys, request);
        this.permits = permits;
    }

    /** If the total is too small, nothing is written that would have to be withdrawn. */
    @Override
    void begin() {
        Operation put = TxnOps.put(key(), permits.value(), lease);
        Operation enter = TxnOps.nested(
                List.of(TxnOps.isEmpty(keys.ofSessions())), List.of(put), List.of(TxnOps.putOrRead(key(), put)));
        Bytes record = keys.permits();
        store.transact(new Transaction(
                        List.of(PermitQuota.isAtLeast(record, permits.count())),
                        List.of(enter),
                        List.of(TxnOps.read(record), TxnOps.read(key()))))
                .thenAccept(this::entered);
    }

    private void entered(Reply<TransactionResult> outcome) {
        if (!(outcome instanceof Reply.Done<TransactionResult>(TransactionResult result, Reply.Header header))) {
            claim.end(outcome.failure());
        } else if (result.succeeded()) {
            Result.Nested entry = (Result.Nested) result.results().getFirst();
            entered(entry.succeeded(), entry.results(), header);
        } else {
            refused(
                    TxnOps.found(result.results().getFirst()),
                    TxnOps.found(result.results().getLast()));
        }
    }

    /** @param own the key that an earlier try of this attempt wrote, when there were more permits */
    private void refused(List<KeyValue> record, List<KeyValue> own) {
        if (own.isEmpty()) {
            String why = new QueueSnapshot(keys, record).quota().tooMany(permits.count());
            claim.end(Reply.notApplied(Refusal.INVALID, why));
        } else {
            joinEarlierSelf(own.getFirst());
        }
    }
}
