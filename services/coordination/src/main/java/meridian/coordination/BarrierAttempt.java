package meridian.coordination;

import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.Comparison;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store.TransactionResult;
import meridian.store.Transaction;

/**
 * One party's attempt to pass a barrier.
 *
 * <p>Its key stays after it has passed, until its session ends. So a client that missed the result, because a node
 * died, retries and gets the same result.
 */
final class BarrierAttempt extends AcquireAttempt<BarrierResult> {
    private final Bytes round;

    BarrierAttempt(Claim<BarrierResult> claim, QueuedResource resource, Keys keys, AcquireRequest request) {
        super(claim, resource, keys, request, new BarrierResult.SessionEnded(), new BarrierResult.GivenUp());
        this.round = keys.round();
    }

    @Override
    void begin() {
        Operation put = TxnOps.put(key(), mode().value(), lease);
        store.transact(new Transaction(
                        List.of(TxnOps.isThere(round)),
                        List.of(TxnOps.putOrRead(key(), put)),
                        List.of(put, TxnOps.put(round, Bytes.utf8("0"), 0))))
                .thenAccept(this::arrived);
    }

    private void arrived(Reply<TransactionResult> outcome) {
        if (!(outcome instanceof Reply.Done<TransactionResult>(TransactionResult result, Reply.Header header))) {
            claim.end(outcome.failure());
        } else if (result.succeeded()) {
            stand((Result.Nested) result.results().getFirst(), header);
        } else {
            standsAt(header.revision());
            standInLine();
        }
    }

    /** Canceling a retry withdraws the party entirely, or the others would wait for an absent party. */
    @Override
    boolean hasAlready(Bytes reported) {
        return false;
    }

    @Override
    void won(KeyValue own, Reply.Header header, int order) {
        claim.end(new BarrierResult.Passed(order));
    }

    /** Reads the rounds key first, because the party may only leave while that is unchanged. */
    @Override
    void withdraw(Reply<BarrierResult> end) {
        TxnOps.read(store, KeyRange.single(round)).thenAccept(outcome -> {
            if (outcome instanceof Reply.Done<Result.Read>(Result.Read read, Reply.Header _)) {
                withdraw(end, read.keyValues().stream().findFirst());
            } else {
                staysInLine(outcome);
            }
        });
    }

    private void withdraw(Reply<BarrierResult> end, Optional<KeyValue> rounds) {
        if (!triesAgain()) {
            staysInLine("too many conflicts on the barrier: " + tries());
        } else if (BarrierGenerations.isPassed(ticket(), rounds)) {
            // The queue will notify it.
            queues.enter(keys).join(this);
        } else {
            Bytes reported = rounds.map(KeyValue::value).orElse(Bytes.EMPTY);
            // Each completed round changes its value; other leaving parties do not, and so do not conflict.
            Comparison isSameRound = rounds.isPresent()
                    ? TxnOps.says(round, Comparison.Relation.EQUAL, reported)
                    : TxnOps.wasCreatedAt(round, 0);
            store.transact(new Transaction(
                            List.of(TxnOps.isUnchanged(key(), requested().revision()), isSameRound),
                            // Writing it too keeps a node that saw the round full with this party from completing it.
                            List.of(TxnOps.delete(key()), TxnOps.put(round, reported, 0)),
                            List.of(TxnOps.read(key()))))
                    .thenAccept(outcome -> withdrawn(outcome, end));
        }
    }

    private void withdrawn(Reply<TransactionResult> outcome, Reply<BarrierResult> end) {
        if (!(outcome instanceof Reply.Done<TransactionResult>(TransactionResult result, Reply.Header _))) {
            staysInLine(outcome);
        } else if (result.succeeded()) {
            claim.end(end);
        } else {
            // If the key is gone, it may have been counted before.
            findOwn(result).ifPresentOrElse(own -> stays(own, end), this::keyIsGone);
        }
    }

    private void stays(KeyValue own, Reply<BarrierResult> end) {
        if (own.modRevision() == requested().revision()) {
            withdraw(end);
        } else {
            staysForAnother();
        }
    }
}
