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
 * One attempt on its way from the door to its end.
 *
 * @param <T> how it ended when nothing went wrong
 */
abstract class AcquireAttempt<T> implements Waiter {
    private final Claim<T> claim;
    private final Store store;
    private final WaitQueues queues;
    private final Keys keys;
    private final AcquireMode mode;
    private final boolean patient;
    private final long lease;
    private final Limit attempts;
    private int attempt;
    private Ticket ticket;
    private Asked asked = new Asked(0, true);

    AcquireAttempt(Claim<T> claim, QueuedResource resource, Keys keys, AcquireRequest request) {
        this.claim = claim;
        this.store = resource.store();
        this.queues = resource.queues();
        this.keys = keys;
        this.mode = request.mode();
        this.patient = request.isPatient();
        this.lease = request.lease();
        this.attempts = resource.attempts();
        this.ticket = new Ticket(0, request.key());
    }

    /** What is wanted, with which session and by which key of it, and whether it may take a while. */
    record AcquireRequest(AcquireMode mode, long lease, Bytes key, boolean isPatient) {}

    abstract void begin();

    /** Its turn has come. */
    abstract void won(KeyValue own, Reply.Header header, int order);

    abstract T sessionEnded();

    abstract T givenUp();

    final Claim<T> claim() {
        return claim;
    }

    final Store store() {
        return store;
    }

    final Keys keys() {
        return keys;
    }

    final Bytes key() {
        return ticket.key();
    }

    final long lease() {
        return lease;
    }

    final WaitQueues queues() {
        return queues;
    }

    @Override
    public final AcquireMode mode() {
        return mode;
    }

    @Override
    public final boolean isPatient() {
        return patient;
    }

    @Override
    public final Ticket ticket() {
        return ticket;
    }

    @Override
    public final Asked asked() {
        return asked;
    }

    @Override
    public final void answersFor(Waiter other) {
        if (other.asked().revision() > asked.revision()) {
            asked = other.asked();
        }
    }

    /** This attempt has put the key there. */
    final void standsAt(long revision) {
        ticket = new Ticket(revision, key());
        asked = new Asked(revision, true);
    }

    /** @param outcome of a key that was put, or read if it was there */
    final void stand(Result.Nested outcome, Reply.Header header) {
        if (outcome.succeeded()) {
            standsAt(header.revision());
            standInLine();
        } else {
            joinEarlierSelf(TxnOps.found(outcome.results().getFirst()).getFirst());
        }
    }

    /** The session's own key stands in the queue already, from an earlier attempt. */
    final void joinEarlierSelf(KeyValue own) {
        ticket = Ticket.of(own);
        mode.joined(own.value())
                .ifPresentOrElse(
                        next -> rewrite(own, next), () -> claim.end(Reply.notApplied(Refusal.INVALID, mode.clash())));
    }

    /**
     * The key is written even if it stays as it is: by that the earlier attempt, on another node maybe, sees that it is not
     * its own to take back any more. Only what was read is replaced. Otherwise another attempt was faster, and what that
     * wrote counts.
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
                            claim.end(Reply.unknown("it stands in line, maybe with its earlier value: " + outcome));
                    }
                });
    }

    private void rewritten(KeyValue own, TransactionResult result, Reply.Header header) {
        if (!result.succeeded()) {
            beginAgain();
        } else if (((Result.Nested) result.results().getFirst()).succeeded()) {
            asked = new Asked(header.revision(), !hasAlready(own.value()));
            standInLine();
        } else {
            claim.end(Reply.notApplied(Refusal.INVALID, mode.clash()));
        }
    }

    /** May a session whose key said this have had what is wanted before this attempt? */
    boolean hasAlready(Bytes said) {
        return mode.isMetBy(said);
    }

    private void beginAgain() {
        if (triesAgain()) {
            begin();
        } else {
            claim.end(Reply.notApplied(
                    Refusal.OVERLOADED, "other attempts of the same session were faster again and again: " + tries()));
        }
    }

    final boolean triesAgain() {
        return attempts.allows(++attempt);
    }

    /** How many tries were too many. */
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
     * Either its session has ended, or the key was taken back, as by another attempt of the session that was given up.
     * Whether this one is still wanted only the client knows, so that is told to ask again.
     */
    final void keyIsGone() {
        store.leaseStatus(lease, false)
                .whenComplete(
                        (reply, _) -> claim.end(
                                reply instanceof Reply.Refused<LeaseStatus>(StoreError.LeaseNotFound _)
                                        ? done(sessionEnded())
                                        : Reply.notApplied(
                                                Refusal.OVERTAKEN,
                                                "its key was taken out of the line, as when another attempt of the same session is given up")));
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
            claim.end(givenUp());
        } else if (mayHold) {
            withdrawUnlessHeld(done(givenUp()));
        } else {
            giveUp();
        }
    }

    /** What the session has had since before this attempt stays. */
    private void withdrawUnlessHeld(Reply<T> end) {
        if (asked.isNew()) {
            withdraw(end);
        } else {
            QueueSnapshot.read(store, keys).thenAccept(outcome -> {
                if (isWithout(outcome)) {
                    withdraw(end);
                } else {
                    claim.end(Reply.unknown("the session may hold it since an earlier attempt, and goes on to"));
                }
            });
        }
    }

    /**
     * Who still has to wait had nothing either when this attempt wrote the key; and if another one's turn comes from now
     * on, that writes the key, too, and what is taken back here is not what it says any more.
     */
    private boolean isWithout(Reply<QueueSnapshot> outcome) {
        return outcome instanceof Reply.Done<QueueSnapshot>(QueueSnapshot found, Reply.Header _)
                && (!found.contains(ticket) || mode.progress(ticket, found) instanceof QueueProgress.Later);
    }

    final void leaveLine() {
        queues.leave(keys);
    }

    final void giveUp() {
        withdraw(done(givenUp()));
    }

    /** @param end how it ends when it certainly stands in the queue no more */
    void withdraw(Reply<T> end) {
        store.transact(mode.takeBack(ticket, asked.revision())).thenAccept(outcome -> {
            if (!(outcome instanceof Reply.Done<TransactionResult>(TransactionResult result, Reply.Header _))) {
                staysInLine(outcome);
            } else if (result.succeeded() || findOwn(result).isEmpty()) {
                claim.end(end);
            } else {
                staysForAnother();
            }
        });
    }

    /** What the key says, if it is there, after an attempt to take it back that came to nothing. */
    final Optional<KeyValue> findOwn(TransactionResult result) {
        return TxnOps.found(result.results().getFirst()).stream()
                .filter(own -> Ticket.of(own).equals(ticket))
                .findFirst();
    }

    final void staysForAnother() {
        claim.end(Reply.unknown("the session has asked again meanwhile, and what it has there stays"));
    }

    /** @param why how the attempt to leave ended */
    final void staysInLine(Object why) {
        claim.end(Reply.unknown("it stands in line until its session ends: " + why));
    }

    private static <R> Reply<R> done(R how) {
        return new Reply.Done<>(how, Reply.Header.NONE);
    }
}
