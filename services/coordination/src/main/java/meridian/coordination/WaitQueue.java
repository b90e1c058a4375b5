package meridian.coordination;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.KeyRange;
import meridian.base.SerialTask;
import meridian.store.KeyValue;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Store.TransactionResult;
import meridian.store.StoreError;
import meridian.store.Transaction;
import meridian.store.WatchEvent;
import meridian.store.WatchQuery;
import meridian.store.Watcher;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The wait queue of one name on this node: one cached copy of the queue's order for all local waiters, kept up to date
 * by one watch. A change costs one step in that copy, and wakes only the waiters whose turn it is, as their {@link
 * AcquireMode} decides.
 *
 * <p>A turn, once seen, is permanent, because new entries go to the end. The waiter's own existence is not: its lease
 * may have expired unseen while it waited. So its key is reread before it is notified, in a state no staler than {@link
 * CoordinationConfig#lagMax}.
 *
 * <p>Events are recorded and signalled; serial turns do the work and own the state.
 */
final class WaitQueue {
    private static final Logger LOG = LoggerFactory.getLogger(WaitQueue.class);
    private static final int BATCH_BYTES = 128 << 10;

    /** Limits the work of one turn, so that one busy queue does not monopolize a thread. */
    private static final int BATCHES_PER_TURN_MAX = 64;

    private final Keys keys;
    private final KeyRange range;
    private final Store store;
    private final CoordinationConfig config;
    private final Threads threads;
    private final Queue<Runnable> messages = new ConcurrentLinkedQueue<>();

    /** The memory of the snapshots of all queues. */
    private final AtomicLong bytesOfAll;

    private final SerialTask turns;

    private volatile boolean isLong;

    // From here on: only for turns.
    private final NavigableMap<Ticket, List<Waiter>> waiters = new TreeMap<>();

    // Called in arrival order, so that a simulated run is deterministic.
    private final Set<Waiter> nonBlocking = new LinkedHashSet<>();
    private final Set<LeaderObserver> observers = new LinkedHashSet<>();

    private QueueSnapshot snapshot;
    private Optional<KeyValue> reported = Optional.empty();
    private @Nullable Watcher watcher;

    // The waiters' tickets. They start as unseen, and end as checked.
    private final NavigableSet<Ticket> unseen = new TreeSet<>();
    private final NavigableSet<Ticket> seen = new TreeSet<>();
    private final Set<Ticket> checking = new HashSet<>();

    /** The transaction that grants a turn is not written again until its effect is seen here. */
    private long openingUntil;

    /** The metadata revision at which the waiters' requests were last checked for feasibility. */
    private long objectedAt;

    private long heldBytes;
    private long upTo;
    private boolean reading;
    private boolean closed;

    public WaitQueue(Keys keys, Store store, CoordinationConfig config, Threads threads, AtomicLong bytesOfAll) {
        this.bytesOfAll = bytesOfAll;
        this.keys = keys;
        this.range = keys.all();
        this.snapshot = new QueueSnapshot(keys, List.of());
        this.store = store;
        this.config = config;
        this.threads = threads;
        this.turns = SerialTask.of(this::run, threads.queues());
    }

    // From any thread.

    void join(Waiter waiter) {
        report(() -> {
            waiters.computeIfAbsent(waiter.ticket(), _ -> new ArrayList<>(1)).add(waiter);
            unseen.add(waiter.ticket());
            if (!waiter.mayWait()) {
                nonBlocking.add(waiter);
            }
        });
    }

    /** Ends a wait. It has no effect on a waiter whose wait is over. */
    void leave(Waiter waiter) {
        report(() -> remove(waiter));
    }

    /** Returns whether another entry will hold after the current holder releases. */
    boolean isLong() {
        return isLong;
    }

    void join(LeaderObserver observer) {
        report(() -> {
            if (watcher != null) {
                follow(watcher);
                observer.leads(snapshot.first(), upTo);
            }
            observers.add(observer);
        });
    }

    void leave(LeaderObserver observer) {
        report(() -> observers.remove(observer));
    }

    /** Called when the queue has no more users. */
    void close() {
        report(() -> {
            closed = true;
            hold(0);
            stopFollowing();
        });
    }

    private void report(Runnable message) {
        messages.add(message);
        turns.signal();
    }

    // Turns.

    private void run() {
        try {
            progress();
        } catch (RuntimeException e) {
            LOG.error("Failed to follow the queue at {}; restarting", range, e);
            stopFollowing();
            reading = false;
            checking.clear();
            openingUntil = 0;
            signalLater();
        }
    }

    private void signalLater() {
        threads.later(config.retryPause(), turns::signal);
    }

    private void progress() {
        for (Runnable message = messages.poll(); message != null; message = messages.poll()) {
            message.run();
        }
        if (closed) {
            return;
        }
        if (watcher == null) {
            beginReading();
        } else {
            follow(watcher);
            isLong = snapshot.isAnyExclusiveWaiting();
            settle();
        }
    }

    /** This node's applied state is enough to start from: the watch delivers later changes. */
    private void beginReading() {
        if (!reading) {
            reading = true;
            TxnOps.responded(store.read(RangeQuery.of(range).asSerializable()))
                    .thenAccept(reply -> report(() -> beginFollowing(reply)));
        }
    }

    private void beginFollowing(Reply<Result.Read> reply) {
        switch (reply) {
            case Reply.NotApplied<Result.Read> _, Reply.Unknown<Result.Read> _ ->
                threads.later(config.retryPause(), () -> report(() -> reading = false));
            case Reply.Refused<Result.Read>(StoreError error) -> {
                reading = false;
                refuseAll(error);
            }
            case Reply.Done<Result.Read>(Result.Read read, Reply.Header header) -> {
                reading = false;
                if (closed) {
                    return;
                }
                stopFollowing();
                snapshot = new QueueSnapshot(keys, read.keyValues());
                upTo = header.revision();
                seen.clear();
                unseen.addAll(waiters.keySet());
                watcher = store.watch(new WatchQuery(range, upTo + 1, true, true, false), _ -> turns.signal());
                reported = snapshot.first();
                observers.forEach(observer -> observer.leads(reported, upTo));
            }
        }
    }

    private void follow(Watcher current) {
        for (int batches = 0; batches < BATCHES_PER_TURN_MAX; batches++) {
            Watcher.Batch batch = current.poll(BATCH_BYTES);
            batch.events().forEach(this::see);
            upTo = Math.max(upTo, batch.revision());
            if (batch.events().isEmpty()) {
                restartIfEnded(current);
                return;
            }
        }
        turns.signal();
    }

    private void restartIfEnded(Watcher current) {
        current.ending().ifPresent(error -> {
            LOG.debug("the watch of the queue at {} ended: {}", range, error);
            stopFollowing();
            signalLater();
        });
    }

    private void stopFollowing() {
        if (watcher != null) {
            watcher.close();
            watcher = null;
        }
    }

    private void see(WatchEvent event) {
        snapshot.apply(event).ifPresent(this::lose);
        Optional<KeyValue> first = snapshot.first();
        if (!first.equals(reported)) {
            reported = first;
            observers.forEach(observer -> observer.leads(first, event.revision()));
        }
    }

    /** Returns false if this queue has grown beyond the limit of all queues. */
    private boolean hold(long bytes) {
        long more = bytes - heldBytes;
        heldBytes = bytes;
        return config.lineBytes().allows(bytesOfAll.addAndGet(more)) || more <= 0;
    }

    /** A waiter whose key should be visible by now but is missing has left; the others may have their turn. */
    private void settle() {
        if (!hold(snapshot.bytes())) {
            snapshot = new QueueSnapshot(keys, List.of());
            hold(0);
            stopFollowing();
            refuseAll(new StoreError.TooManyRequests(config.lineBytes()));
            return;
        }
        while (!unseen.isEmpty() && unseen.first().revision() <= upTo) {
            Ticket ticket = Objects.requireNonNull(unseen.pollFirst());
            if (snapshot.contains(ticket)) {
                seen.add(ticket);
                refuseWhoCannotHave(ticket);
            } else {
                lose(ticket);
            }
        }
        if (objectedAt < snapshot.reportedAt()) {
            objectedAt = snapshot.reportedAt();
            List.copyOf(seen).forEach(this::refuseWhoCannotHave);
        }
        callThoseInTurn();
        List.copyOf(nonBlocking).stream().filter(this::hasToWait).forEach(this::remove);
    }

    private void refuseWhoCannotHave(Ticket ticket) {
        for (Waiter waiter : List.copyOf(waiters.getOrDefault(ticket, List.of()))) {
            waiter.mode().rejection(ticket, snapshot).ifPresent(why -> {
                takeOne(waiter);
                waiter.refused(why);
            });
        }
    }

    /** Stops at the first entry that has to wait: those behind it have to wait too. */
    private void callThoseInTurn() {
        while (!seen.isEmpty()) {
            Ticket ticket = seen.first();
            switch (progress(ticket)) {
                case QueueProgress.Now(int order) -> {
                    seen.remove(ticket);
                    check(ticket, order);
                }
                case QueueProgress.Soon(Transaction opening) -> {
                    open(opening);
                    return;
                }
                case QueueProgress.Later() -> {
                    return;
                }
            }
        }
    }

    /** Two requests on one ticket are granted together. */
    private QueueProgress progress(Ticket ticket) {
        QueueProgress progress = new QueueProgress.Now(0);
        for (Waiter waiter : waiters.getOrDefault(ticket, List.of())) {
            progress = waiter.mode().progress(ticket, snapshot);
            if (!(progress instanceof QueueProgress.Now)) {
                return progress;
            }
        }
        return progress;
    }

    private boolean hasToWait(Waiter waiter) {
        return waiter.requested().revision() <= upTo
                && seen.contains(waiter.ticket())
                && progress(waiter.ticket()) instanceof QueueProgress.Later;
    }

    private void open(Transaction opening) {
        if (openingUntil <= upTo) {
            openingUntil = Long.MAX_VALUE;
            store.transact(opening).thenAccept(outcome -> report(() -> opened(outcome)));
        }
    }

    /**
     * Handles the outcome of the transaction that grants a turn. After an unknown outcome it is retried unless its
     * effect is seen by then: the condition applies it once.
     */
    private void opened(Reply<TransactionResult> outcome) {
        if (outcome instanceof Reply.Done<TransactionResult>(TransactionResult result, Reply.Header header)) {
            openingUntil = result.succeeded() ? header.revision() : 0;
        } else if (outcome instanceof Reply.Refused<TransactionResult>(StoreError why)) {
            openingUntil = 0;
            refuseAll(why);
        } else {
            openingUntil = 0;
            signalLater();
        }
    }

    private void check(Ticket ticket, int order) {
        if (checking.add(ticket)) {
            TxnOps.responded(store.read(RangeQuery.of(KeyRange.single(ticket.key())), config.lagMax()))
                    .thenAccept(reply -> report(() -> checked(ticket, order, reply)));
        }
    }

    private void checked(Ticket ticket, int order, Reply<Result.Read> reply) {
        if (reply instanceof Reply.Done<Result.Read>(Result.Read read, Reply.Header header)) {
            checking.remove(ticket);
            Optional<KeyValue> there = read.keyValues().stream()
                    .filter(keyValue -> Ticket.of(keyValue).equals(ticket))
                    .findFirst();
            for (Waiter waiter : take(ticket)) {
                if (there.filter(it -> waiter.mode().isMetBy(it.value())).isPresent()) {
                    waiter.granted(there.get(), header, order);
                } else {
                    waiter.lost();
                }
            }
        } else {
            // The read can be retried, and ends with the wait: after a long leaderless period, the lease expires.
            threads.later(config.retryPause(), () -> report(() -> checkAgain(ticket)));
        }
    }

    private void checkAgain(Ticket ticket) {
        checking.remove(ticket);
        if (waiters.containsKey(ticket)) {
            unseen.add(ticket);
        }
    }

    private void lose(Ticket ticket) {
        take(ticket).forEach(Waiter::lost);
    }

    private void refuseAll(StoreError error) {
        List<Ticket> places = List.copyOf(waiters.keySet());
        places.forEach(ticket -> take(ticket).forEach(waiter -> waiter.refused(error)));
        observers.forEach(observer -> observer.refused(error));
        observers.clear();
    }

    private void remove(Waiter waiter) {
        if (takeOne(waiter)) {
            Optional<Waiter> other = waiters.getOrDefault(waiter.ticket(), List.of()).stream()
                    .filter(it -> it.mode().getClass().equals(waiter.mode().getClass()))
                    .findFirst();
            other.ifPresent(it -> it.isPrimaryOf(waiter));
            waiter.left(mayHold(waiter), other.isEmpty());
        }
    }

    private boolean mayHold(Waiter waiter) {
        Ticket ticket = waiter.ticket();
        return watcher == null
                || upTo < waiter.requested().revision()
                || !snapshot.contains(ticket)
                || !(waiter.mode().progress(ticket, snapshot) instanceof QueueProgress.Later);
    }

    private boolean takeOne(Waiter waiter) {
        List<Waiter> here = waiters.get(waiter.ticket());
        if (here == null || !here.remove(waiter)) {
            return false;
        }
        nonBlocking.remove(waiter);
        if (here.isEmpty()) {
            take(waiter.ticket());
        }
        return true;
    }

    private List<Waiter> take(Ticket ticket) {
        unseen.remove(ticket);
        seen.remove(ticket);
        List<Waiter> taken = waiters.remove(ticket);
        if (taken == null) {
            return List.of();
        }
        taken.forEach(nonBlocking::remove);
        return taken;
    }
}
