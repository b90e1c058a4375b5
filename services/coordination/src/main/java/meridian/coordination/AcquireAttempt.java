package meridian.coordination;

import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.Limit;
import meridian.base.Outcome.Refusal;
import meridian.store.Comparison;
import meridian.store.Comparison.Relation;
import meridian.store.KeyValue;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Store.LeaseStatus;
import meridian.store.Store.TransactionResult;
import meridian.store.StoreError;
import meridian.store.Transaction;

/**
 * One acquire attempt, from admission to completion.
 *
 * @param <T> the result type on success
 */
abstract class AcquireAttempt<T> implements Waiter {
    final Claim<T> claim;
    final Store store;
    final ReferenceCounted<Keys, WaitQueue> queues;
    final Keys keys;
    private final AcquireMode mode;
    private final boolean mayWait;
    final long lease;
    private final Limit attempts;
    private final T sessionEnded;
    private final T givenUp;
    private int attempt;
    private Ticket ticket;
    private Position requested = new Position(0, true);

    AcquireAttempt(
            Claim<T> claim, QueuedResource resource, Keys keys, AcquireRequest request, T sessionEnded, T givenUp) {
        this.claim = claim;
        this.store = resource.store();
        this.queues = resource.queues();
        this.keys = keys;
        this.mode = request.mode();
        this.mayWait = request.mayWait();
        this.lease = request.lease();
        this.attempts = resource.attempts();
        this.sessionEnded = sessionEnded;
        this.givenUp = givenUp;
        this.ticket = new Ticket(0, request.key());
    }

    /** The requested mode, the session and its key, and whether the attempt may wait. */
    record AcquireRequest(AcquireMode mode, long lease, Bytes key, boolean mayWait) {}

    abstract void begin();

    /** Its turn has come. */
    abstract void won(KeyValue own, Reply.Header header, int order);

    final Bytes key() {
        return ticket.key();
    }

    @Override
    public final AcquireMode mode() {
        return mode;
    }

    @Override
    public final boolean mayWait() {
        return mayWait;
    }

    @Override
    public final Ticket ticket() {
        return ticket;
    }

    @Override
    public final Position requested() {
        return requested;
    }

    @Override
    public final void isPrimaryOf(Waiter other) {
        if (other.requested().revision() > requested.revision()) {
            requested = other.requested();
        }
    }

    /** This attempt has written the key. */
    final void standsAt(long revision) {
        ticket = new Ticket(revision, key());
        requested = new Position(revision, true);
    }

    /** @param outcome of putting the key, or of reading it if it existed */
    final void stand(Result.Nested outcome, Reply.Header header) {
        if (outcome.succeeded()) {
            standsAt(header.revision());
            standInLine();
        } else {
            joinEarlierSelf(TxnOps.found(outcome.results().getFirst()).getFirst());
        }
    }

    /** The session's own key is already in the queue, from an earlier attempt. */
    final void joinEarlierSelf(KeyValue own) {
        ticket = Ticket.of(own);
        mode.joined(own.value())
                .ifPresentOrElse(
                        next -> rewrite(own, next), () -> claim.end(Reply.notApplied(Refusal.INVALID, mode.clash())));
    }

    /**
     * The key is written even if unchanged: the earlier attempt, possibly on another node, then sees that it may no
     * longer withdraw it. The write is a compare-and-swap. If it fails, another attempt was faster, and its value
     * counts.
     */
    private void rewrite(KeyValue own, Bytes next) {
        List<Comparison> mayJoin = next.equals(own.value()) ? List.of() : mode.mayJoin(keys, ticket);
        store.transact(new Transaction(
                        List.of(ticket.isThere(), TxnOps.says(own.key(), Relation.EQUAL, own.value())),
                        List.of(TxnOps.nested(mayJoin, List.of(TxnOps.rewrite(own.key(), next)), List.of())),
                        List.of()))
                .thenAccept(outcome -> {
                    switch (outcome) {
                        case Reply.Done<TransactionResult>(TransactionResult result, Reply.Header header) ->
                            rewritten(own, result, header);
                        case Reply.Refused<TransactionResult>(StoreError error) ->
                            claim.end(new Reply.Refused<>(error));
                        case Reply.NotApplied<TransactionResult> _, Reply.Unknown<TransactionResult> _ ->
                            claim.end(Reply.unknown("it is in the queue, possibly with its earlier value: " + outcome));
                    }
                });
    }

    private void rewritten(KeyValue own, TransactionResult result, Reply.Header header) {
        if (!result.succeeded()) {
            beginAgain();
        } else if (((Result.Nested) result.results().getFirst()).succeeded()) {
            requested = new Position(header.revision(), !hasAlready(own.value()));
            standInLine();
        } else {
            claim.end(Reply.notApplied(Refusal.INVALID, mode.clash()));
        }
    }

    /** Whether a session whose key had this value may have held the resource before this attempt. */
    boolean hasAlready(Bytes reported) {
        return mode.isMetBy(reported);
    }

    private void beginAgain() {
        if (triesAgain()) {
            begin();
        } else {
            claim.end(Reply.notApplied(
                    Refusal.OVERLOADED, "too many conflicts with other attempts of the same session: " + tries()));
        }
    }

    final boolean triesAgain() {
        return attempts.allows(++attempt);
    }

    /** The retry limit message. */
    final String tries() {
        return attempts.exceeded(attempt);
    }

    final void standInLine() {
        WaitQueue queue = queues.enter(keys);
        queue.join(this);
        if (!claim.waits(() -> queue.leave(this))) {
            queue.leave(this);
        }
    }

    @Override
    public final void granted(KeyValue own, Reply.Header header, int order) {
        leaveLine();
        won(own, header, order);
    }

    @Override
    public final void lost() {
        leaveLine();
        keyIsGone();
    }

    /**
     * Either its session has expired, or the key was withdrawn, as by a canceled attempt of the same session. Only the
     * client knows whether this one is still wanted, so it is told to retry.
     */
    final void keyIsGone() {
        store.leaseStatus(lease, false)
                .whenComplete(
                        (reply, _) -> claim.end(
                                reply instanceof Reply.Refused<LeaseStatus>(StoreError.LeaseNotFound _)
                                        ? done(sessionEnded)
                                        : Reply.notApplied(
                                                Refusal.OVERTAKEN,
                                                "its key was removed from the queue, as when another attempt of the same session is canceled")));
    }

    @Override
    public final void refused(StoreError error) {
        leaveLine();
        withdrawUnlessHeld(new Reply.Refused<>(error));
    }

    @Override
    public final void refused(String why) {
        leaveLine();
        withdraw(Reply.notApplied(Refusal.INVALID, why));
    }

    @Override
    public final void left(boolean mayHold, boolean last) {
        leaveLine();
        if (!last) {
            claim.end(givenUp);
        } else if (mayHold) {
            withdrawUnlessHeld(done(givenUp));
        } else {
            abort();
        }
    }

    /** A hold from before this attempt is kept. */
    private void withdrawUnlessHeld(Reply<T> end) {
        if (requested.isNew()) {
            withdraw(end);
        } else {
            QueueSnapshot.read(store, keys).thenAccept(outcome -> {
                if (isWithout(outcome)) {
                    withdraw(end);
                } else {
                    claim.end(Reply.unknown("the session may hold it from an earlier attempt, and keeps it"));
                }
            });
        }
    }

    /**
     * An attempt that still has to wait held nothing when it wrote the key; and if another attempt's turn comes later,
     * that one also writes the key, so this withdrawal no longer matches it.
     */
    private boolean isWithout(Reply<QueueSnapshot> outcome) {
        return outcome instanceof Reply.Done<QueueSnapshot>(QueueSnapshot found, Reply.Header _)
                && (!found.contains(ticket) || mode.progress(ticket, found) instanceof QueueProgress.Later);
    }

    final void leaveLine() {
        queues.leave(keys);
    }

    final void abort() {
        withdraw(done(givenUp));
    }

    /** @param end the outcome once it is certainly out of the queue */
    void withdraw(Reply<T> end) {
        store.transact(mode.takeBack(ticket, requested.revision())).thenAccept(outcome -> {
            if (!(outcome instanceof Reply.Done<TransactionResult>(TransactionResult result, Reply.Header _))) {
                staysInLine(outcome);
            } else if (result.succeeded() || findOwn(result).isEmpty()) {
                claim.end(end);
            } else {
                staysForAnother();
            }
        });
    }

    /** The key, if it exists, after a failed withdrawal. */
    final Optional<KeyValue> findOwn(TransactionResult result) {
        return TxnOps.found(result.results().getFirst()).stream()
                .filter(own -> Ticket.of(own).equals(ticket))
                .findFirst();
    }

    final void staysForAnother() {
        claim.end(Reply.unknown("the session has retried meanwhile, and its entry is kept"));
    }

    /** @param why the outcome of the withdrawal */
    final void staysInLine(Object why) {
        claim.end(Reply.unknown("it stays in the queue until its session ends: " + why));
    }

    private static <R> Reply<R> done(R how) {
        return new Reply.Done<>(how, Reply.Header.NONE);
    }
}
