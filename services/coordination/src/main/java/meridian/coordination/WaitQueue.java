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
 * The queue in front of one name, as far as this node's waiters need it: one copy of the queue's order for all of them,
 * kept up to date by one watch. A change costs one step in that copy, and wakes nobody but whose turn it is, which is for
 * the {@link AcquireMode} of each to say.
 *
 * <p>That a turn has come is known for ever once it was seen, because whoever comes stands behind. That whose turn it is
 * is still there itself is not: its lease may have ended while it waited, unseen so far. So it is read again before it
 * is told, in a state that lacks nothing older than {@link CoordinationConfig#lagMax}.
 *
 * <p>What happens is noted and signalled; turns, never two at a time, do the work and own the state.
 */
final class WaitQueue {
    private static final Logger LOG = LoggerFactory.getLogger(WaitQueue.class);
    private static final int BATCH_BYTES = 128 << 10;

    /** So that one busy queue does not keep a thread from the others. */
    private static final int BATCHES_PER_TURN_MAX = 64;

    private final Keys keys;
    private final KeyRange range;
    private final Store store;
    private final CoordinationConfig config;
    private final Threads threads;
    private final Queue<Runnable> messages = new ConcurrentLinkedQueue<>();

    private final SerialTask turns;

    private volatile boolean isLong;

    // From here on: only for turns.
    private final NavigableMap<Ticket, List<Waiter>> waiters = new TreeMap<>();

    // Called in the order in which they came, so that a simulated run is the same each time.
    private final Set<Waiter> impatient = new LinkedHashSet<>();
    private final Set<LeaderObserver> observers = new LinkedHashSet<>();

    private QueueSnapshot snapshot;
    private Optional<KeyValue> told = Optional.empty();
    private @Nullable Watcher watcher;

    // Where those stand who wait. They come as unseen, and go as checked.
    private final NavigableSet<Ticket> unseen = new TreeSet<>();
    private final NavigableSet<Ticket> seen = new TreeSet<>();
    private final Set<Ticket> checking = new HashSet<>();

    /** Until what was written to let somebody have its turn is seen here, it is not written again. */
    private long openingUntil;

    /** What ruled when those who wait were last asked whether they can still get what they want. */
    private long objectedAt;

    private long upTo;
    private boolean reading;
    private boolean closed;

    public WaitQueue(Keys keys, Store store, CoordinationConfig config, Threads threads) {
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
        tell(() -> {
            waiters.computeIfAbsent(waiter.ticket(), _ -> new ArrayList<>(1)).add(waiter);
            unseen.add(waiter.ticket());
            if (!waiter.isPatient()) {
                impatient.add(waiter);
            }
        });
    }

    /** Without effect on somebody whose wait is over. */
    void leave(Waiter waiter) {
        tell(() -> remove(waiter));
    }

    /** Will somebody else hold when the holder lets go? */
    boolean isLong() {
        return isLong;
    }

    void join(LeaderObserver observer) {
        tell(() -> {
            if (watcher != null) {
                follow(watcher);
                observer.leads(snapshot.first(), upTo);
            }
            observers.add(observer);
        });
    }

    void leave(LeaderObserver observer) {
        tell(() -> observers.remove(observer));
    }

    /** Nobody is interested any more. */
    void close() {
        tell(() -> {
            closed = true;
            stopFollowing();
        });
    }

    private void tell(Runnable message) {
        messages.add(message);
        turns.signal();
    }

    // Turns.

    private void run() {
        try {
            progress();
        } catch (RuntimeException e) {
            LOG.error("the line at {} could not be followed; beginning anew", range, e);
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

    /** What this node has applied is enough to begin with: the watch tells what comes after it. */
    private void beginReading() {
        if (!reading) {
            reading = true;
            TxnOps.answered(store.read(RangeQuery.of(range).asSerializable()))
                    .thenAccept(reply -> tell(() -> beginFollowing(reply)));
        }
    }

    private void beginFollowing(Reply<Result.Read> reply) {
        switch (reply) {
            case Reply.NotApplied<Result.Read> _, Reply.Unknown<Result.Read> _ ->
                threads.later(config.retryPause(), () -> tell(() -> reading = false));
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
                told = snapshot.first();
                observers.forEach(observer -> observer.leads(told, upTo));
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
            LOG.debug("the watch of the line at {} ended: {}", range, error);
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
        if (!first.equals(told)) {
            told = first;
            observers.forEach(observer -> observer.leads(first, event.revision()));
        }
    }

    /** Whoever came by now and is not there has gone again; whoever is there may have its turn. */
    private void settle() {
        if (!config.lineBytes().allows(snapshot.bytes())) {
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
        if (objectedAt < snapshot.saidAt()) {
            objectedAt = snapshot.saidAt();
            List.copyOf(seen).forEach(this::refuseWhoCannotHave);
        }
        callThoseInTurn();
        List.copyOf(impatient).stream().filter(this::hasToWait).forEach(this::remove);
    }

    private void refuseWhoCannotHave(Ticket ticket) {
        for (Waiter waiter : List.copyOf(waiters.getOrDefault(ticket, List.of()))) {
            waiter.mode().objection(ticket, snapshot).ifPresent(why -> {
                takeOne(waiter);
                waiter.refused(why);
            });
        }
    }

    /** The first one who has to wait ends it: those behind it have to wait, too. */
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

    /** Whoever waits for two things at one place gets both at once. */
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
        return waiter.asked().revision() <= upTo
                && seen.contains(waiter.ticket())
                && progress(waiter.ticket()) instanceof QueueProgress.Later;
    }

    private void open(Transaction opening) {
        if (openingUntil <= upTo) {
            openingUntil = Long.MAX_VALUE;
            store.transact(opening).thenAccept(outcome -> tell(() -> opened(outcome)));
        }
    }

    /** What is unknown is asked for again, if it is not seen by then: the condition lets it be done once. */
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
            TxnOps.answered(store.read(RangeQuery.of(KeyRange.single(ticket.key())), config.lagMax()))
                    .thenAccept(reply -> tell(() -> checked(ticket, order, reply)));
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
            // A read may be repeated, and ends with the wait: when nobody leads for long, the lease ends after it.
            threads.later(config.retryPause(), () -> tell(() -> checkAgain(ticket)));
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
            other.ifPresent(it -> it.answersFor(waiter));
            waiter.left(mayHold(waiter), other.isEmpty());
        }
    }

    private boolean mayHold(Waiter waiter) {
        Ticket ticket = waiter.ticket();
        return watcher == null
                || upTo < waiter.asked().revision()
                || !snapshot.contains(ticket)
                || !(waiter.mode().progress(ticket, snapshot) instanceof QueueProgress.Later);
    }

    private boolean takeOne(Waiter waiter) {
        List<Waiter> here = waiters.get(waiter.ticket());
        if (here == null || !here.remove(waiter)) {
            return false;
        }
        impatient.remove(waiter);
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
        taken.forEach(impatient::remove);
        return taken;
    }
}
