package meridian.coordination;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Bytes;
import meridian.base.Limit;
import meridian.base.Outcome.Refusal;
import meridian.base.Randomness;
import meridian.coordination.AcquireAttempt.AcquireRequest;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.Store.TransactionResult;
import meridian.store.StoreError;
import meridian.store.Transaction;

/**
 * The common base of locks, elections, semaphores and barriers: keys under one name in arrival order, each with a lease
 * and an {@link AcquireMode} that determines its turn.
 *
 * <p>An uncontended acquire costs only one transaction. The node uses the {@link WaitQueue} only under contention.
 */
final class QueuedResource {
    private final Store store;
    private final ReferenceCounted<Keys, WaitQueue> queues;
    private final Threads threads;
    private final CoordinationConfig config;
    private final Randomness randomness;

    /** The open attempts. */
    private final Set<Claim<?>> open = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    QueuedResource(
            Store store, CoordinationConfig config, Threads threads, Randomness randomness, AtomicLong queueBytes) {
        this.store = store;
        this.queues = new ReferenceCounted<>(
                keys -> new WaitQueue(keys, store, config, threads, queueBytes), WaitQueue::close);
        this.threads = threads;
        this.config = config;
        this.randomness = randomness;
    }

    Store store() {
        return store;
    }

    /** Returns the queues that this node's clients wait in or observe. */
    ReferenceCounted<Keys, WaitQueue> queues() {
        return queues;
    }

    Limit attempts() {
        return config.attempts();
    }

    static Hold hold(Ticket ticket, long lease, AcquireMode mode) {
        return new Hold(
                ticket.key(),
                lease,
                new Fence(ticket.revision()),
                mode instanceof AcquireMode.Shared,
                mode instanceof AcquireMode.Permits(int count) ? count : 0);
    }

    /** With the session's only key here. */
    static AcquireRequest request(Keys keys, long lease, AcquireMode mode, boolean mayWait) {
        return new AcquireRequest(mode, lease, keys.of(lease), mayWait);
    }

    /** @param attempt distinguishes the attempts of a session; 0 for one that is not retried */
    AcquireRequest request(Keys keys, long lease, AcquireMode.Permits mode, long attempt, boolean mayWait) {
        long number = attempt == 0 ? randomness.nextLong() : attempt;
        return new AcquireRequest(mode, lease, keys.of(lease, number), mayWait);
    }

    /** Waits as long as the lease lives. */
    Claim<Acquisition> enter(Keys keys, AcquireRequest request) {
        Claim<Acquisition> claim = Claim.queued();
        if (admit(claim)) {
            entering(claim, keys, request).begin();
        }
        return claim;
    }

    private Acquiring entering(Claim<Acquisition> claim, Keys keys, AcquireRequest request) {
        return request.mode() instanceof AcquireMode.Permits permits
                ? new PermitAttempt(claim, this, keys, request, permits)
                : new KeyAcquireAttempt(claim, this, keys, request);
    }

    /** Cancels the claim if it has not completed by the timeout. */
    <T> Claim<T> within(Duration timeout, Claim<T> claim) {
        if (!claim.outcome().isDone()) {
            Runnable callOff = threads.later(timeout, claim::cancel);
            claim.outcome().whenComplete((_, _) -> callOff.run());
        }
        return claim;
    }

    /** Reads first, so that a request that cannot be granted immediately does not enter the queue and block others. */
    Claim<Acquisition> enterIfFree(Keys keys, AcquireRequest request) {
        Claim<Acquisition> claim = Claim.queued();
        if (admit(claim)) {
            QueueSnapshot.read(store, keys).thenAccept(outcome -> {
                if (outcome instanceof Reply.Done<QueueSnapshot>(QueueSnapshot found, Reply.Header _)) {
                    enterIfFree(claim, keys, request, found);
                } else {
                    claim.end(outcome.failure());
                }
            });
        }
        return claim;
    }

    private void enterIfFree(Claim<Acquisition> claim, Keys keys, AcquireRequest request, QueueSnapshot snapshot) {
        Ticket behindAll = new Ticket(Long.MAX_VALUE, request.key());
        Optional<KeyValue> own = snapshot.find(request.key());
        if (own.isPresent()
                ? !waits(own.get(), request.mode(), snapshot)
                : request.mode().fits(snapshot)) {
            entering(claim, keys, request).begin();
        } else {
            claim.end(request.mode()
                    .rejection(behindAll, snapshot)
                    .<Reply<Acquisition>>map(why -> Reply.notApplied(Refusal.INVALID, why))
                    .orElseGet(QueuedResource::givenUp));
        }
    }

    /** Whether another attempt of the session waits for the same; if so, it is left alone. */
    private static boolean waits(KeyValue own, AcquireMode mode, QueueSnapshot snapshot) {
        return mode.isMetBy(own.value()) && mode.progress(Ticket.of(own), snapshot) instanceof QueueProgress.Later;
    }

    /** Arrives at a barrier. */
    Claim<BarrierResult> arrive(Keys keys, long lease, int parties, boolean mayWait) {
        Claim<BarrierResult> claim = Claim.queued();
        if (admit(claim)) {
            new BarrierAttempt(claim, this, keys, request(keys, lease, new AcquireMode.Party(parties), mayWait))
                    .begin();
        }
        return claim;
    }

    /** False if it has completed, as when the limit is exceeded. */
    boolean admit(Claim<?> claim) {
        if (closed) {
            claim.end(Reply.notApplied(Refusal.STOPPED, "the node is stopping"));
        } else if (!config.waiters().allows(open.size() + 1L)) {
            claim.end(new Reply.Refused<>(new StoreError.TooManyRequests(config.waiters())));
        } else {
            open.add(claim);
            claim.outcome().whenComplete((_, _) -> open.remove(claim));
        }
        return !claim.outcome().isDone();
    }

    /** Puts the key only if the queue is empty, so that nothing has to be withdrawn. */
    CompletableFuture<Reply<Acquisition>> enterIfEmpty(Keys keys, long lease) {
        AcquireMode mode = new AcquireMode.Exclusive();
        Bytes key = keys.of(lease);
        Transaction transaction = new Transaction(
                List.of(TxnOps.isEmpty(keys.all())),
                List.of(TxnOps.put(key, mode.value(), lease)),
                List.of(TxnOps.read(key)));
        return store.transact(transaction).thenCompose(outcome -> {
            if (outcome instanceof Reply.Done<TransactionResult>(TransactionResult result, Reply.Header header)) {
                if (result.succeeded()) {
                    Hold hold = hold(new Ticket(header.revision(), key), lease, mode);
                    return done(new Reply.Done<>(new Acquisition.Held(hold), header));
                }
                return TxnOps.found(result.results().getFirst()).stream()
                        .findFirst()
                        .map(own -> mode.isMetBy(own.value())
                                ? holdIfFirst(keys, Ticket.of(own), lease, mode)
                                : done(Reply.notApplied(Refusal.INVALID, mode.clash())))
                        .orElseGet(() -> done(givenUp()));
            }
            return done(outcome.failure());
        });
    }

    /**
     * The session's own key exists from an earlier attempt. If that still waits, it continues to; if the session holds,
     * this attempt takes over the key.
     */
    private CompletableFuture<Reply<Acquisition>> holdIfFirst(Keys keys, Ticket ticket, long lease, AcquireMode mode) {
        Transaction transaction = new Transaction(
                List.of(ticket.isThere(), mode.isMetAt(ticket.key()), TxnOps.isFirst(keys.all(), ticket)),
                List.of(TxnOps.rewrite(ticket.key())),
                List.of());
        return store.transact(transaction)
                .thenApply(reply -> reply.map(result -> result.succeeded()
                        ? new Acquisition.Held(hold(ticket, lease, mode))
                        : new Acquisition.GivenUp()));
    }

    static Reply<Acquisition> givenUp() {
        return new Reply.Done<>(new Acquisition.GivenUp(), Reply.Header.NONE);
    }

    private static CompletableFuture<Reply<Acquisition>> done(Reply<Acquisition> outcome) {
        return CompletableFuture.completedFuture(outcome);
    }

    /** Releases the hold if it is still held, and otherwise changes nothing. Returns which. */
    CompletableFuture<Reply<Boolean>> release(Hold hold, AcquireMode mode) {
        return TxnOps.perform(store, mode.letGo(Ticket.of(hold)));
    }

    /** Changes the value of a holder's key. Returns whether it still held. */
    CompletableFuture<Reply<Boolean>> write(Hold hold, Bytes value) {
        Operation put = TxnOps.put(hold.key(), value, hold.lease());
        return TxnOps.perform(store, new Transaction(List.of(Ticket.of(hold).isThere()), List.of(put), List.of()));
    }

    /** Notifies waiters that they no longer wait here; their keys stay in the queue as long as their leases. */
    void close() {
        closed = true;
        open.forEach(Claim::stop);
    }
}
