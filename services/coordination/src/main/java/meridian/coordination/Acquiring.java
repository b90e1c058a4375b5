package meridian.coordination;

import java.util.List;
import meridian.store.KeyValue;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store.TransactionResult;
import meridian.store.Transaction;

/** An attempt to hold something. */
abstract class Acquiring extends AcquireAttempt<Acquisition> {
    Acquiring(Claim<Acquisition> claim, QueuedResource resource, Keys keys, AcquireRequest request) {
        super(claim, resource, keys, request, new Acquisition.SessionEnded(), new Acquisition.GivenUp());
    }

    /** Wins at once if the queue was empty, and otherwise waits in it. */
    final void entered(boolean wasEmpty, List<Result> results, Reply.Header header) {
        if (!wasEmpty) {
            stand((Result.Nested) results.getFirst(), header);
            return;
        }
        standsAt(header.revision());
        if (claim.isCancelled()) {
            abort();
        } else {
            hold(header);
        }
    }

    /** A holder has written its key last, so that no other attempt of the session withdraws it. */
    @Override
    final void won(KeyValue own, Reply.Header header, int order) {
        if (own.modRevision() == requested().revision()) {
            hold(header);
        } else {
            takeOver();
        }
    }

    private void takeOver() {
        store.transact(new Transaction(
                        List.of(ticket().isThere(), mode().isMetAt(key())), List.of(TxnOps.rewrite(key())), List.of()))
                .thenAccept(outcome -> {
                    if (!(outcome
                            instanceof Reply.Done<TransactionResult>(TransactionResult result, Reply.Header header))) {
                        staysInLine(outcome);
                    } else if (result.succeeded()) {
                        hold(header);
                    } else {
                        keyIsGone();
                    }
                });
    }

    private void hold(Reply.Header header) {
        claim.end(new Acquisition.Held(QueuedResource.hold(ticket(), lease, mode())), header);
    }
}
