package meridian.store;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.access.Caller;
import meridian.base.Limit;
import meridian.base.Outcome.Refusal;
import meridian.base.Ticker;
import meridian.raft.Failures;
import meridian.raft.Position;
import meridian.raft.Replicator;
import meridian.server.Tasks;
import meridian.store.state.History;
import meridian.store.state.StoreMachine;
import meridian.store.state.View;

/**
 * Serves reads from the newest view. Single-key reads run on the calling thread; range reads run on a separate pool, so
 * that an event loop never waits for a long scan.
 */
public final class Reader implements AutoCloseable {
    /** Cap on the allowed staleness. */
    private static final Duration LAG_MAX = Duration.ofMinutes(1);

    private static final long NEVER = Long.MIN_VALUE;

    private final StoreMachine machine;
    private final Replicator replicator;
    private final Threads threads;
    private final Limit waiting;
    private final Ticker ticker;

    /** All writes completed before this time, on any node, are in the newest view. */
    private volatile long upToDateNanos = NEVER;

    private volatile boolean closed;

    Reader(StoreMachine machine, Replicator replicator, Threads threads, StoreConfig.Reads limits, Ticker ticker) {
        this.machine = machine;
        this.replicator = replicator;
        this.threads = threads;
        this.waiting = limits.waiting();
        this.ticker = ticker;
    }

    CompletableFuture<Reply<Result.Read>> read(Caller caller, RangeQuery query) {
        boolean isShort = query.range().isSingle();
        return query.serializable()
                ? local(isShort, view -> view.read(caller, query))
                : linearizable(isShort, view -> view.read(caller, query));
    }

    /** @param transaction a read-only transaction */
    CompletableFuture<Reply<Store.TransactionResult>> read(Caller caller, Transaction transaction) {
        return ReadOnly.isSerializable(transaction)
                ? local(false, view -> view.read(caller, transaction))
                : linearizable(false, view -> view.read(caller, transaction));
    }

    CompletableFuture<Reply<Result.Read>> read(Caller caller, RangeQuery query, Duration lag) {
        return age().filter(age -> age.compareTo(lag) < 0 && age.compareTo(LAG_MAX) < 0)
                        .isPresent()
                ? read(caller, query.asSerializable())
                : read(caller, query);
    }

    public <T> CompletableFuture<Reply<T>> read(Freshness needed, boolean isShort, Function<View, Reply<T>> question) {
        boolean recent = needed.sinceNanos() == Freshness.ANY.sinceNanos() || upToDateNanos > needed.sinceNanos();
        return recent && (needed.revision() == 0 || History.of(machine).revision() >= needed.revision())
                ? local(isShort, question)
                : linearizable(isShort, question);
    }

    /** By this node's monotonic clock, which continues while the process is paused. */
    Optional<Duration> age() {
        long then = upToDateNanos;
        return then == NEVER ? Optional.empty() : Optional.of(ticker.since(then));
    }

    /** Reads a state that contains all writes completed before the call. */
    public <T> CompletableFuture<Reply<T>> linearizable(boolean isShort, Function<View, Reply<T>> question) {
        long requested = ticker.nanos();
        CompletableFuture<Position> barrier = replicator.readBarrier();
        return isShort
                ? barrier.handle((_, problem) -> problem == null ? now(requested, question) : notRead(problem))
                : barrier.handle((_, problem) -> problem == null
                                ? elsewhere(() -> now(requested, question))
                                : CompletableFuture.completedFuture(Reader.<T>notRead(problem)))
                        .thenCompose(response -> response);
    }

    private <T> Reply<T> now(long requested, Function<View, Reply<T>> question) {
        upToDateNanos = requested;
        return now(question);
    }

    private static <T> Reply<T> notRead(Throwable problem) {
        return Reply.notApplied(Refusal.NO_LEADER, Failures.message(problem));
    }

    /** Reads what this node has applied. */
    <T> CompletableFuture<Reply<T>> local(boolean isShort, Function<View, Reply<T>> question) {
        return isShort ? CompletableFuture.completedFuture(now(question)) : elsewhere(() -> now(question));
    }

    /** A reply that does not come from the state, with this node's current header. */
    public <T> Reply<T> done(T value) {
        return now(view -> new Reply.Done<>(value, header(view)));
    }

    public static Reply.Header header(View view) {
        return new Reply.Header(view.revision(), view.term());
    }

    private <T> Reply<T> now(Function<View, Reply<T>> question) {
        if (closed) {
            return stopping();
        }
        try (View view = machine.view()) {
            return question.apply(view);
        }
    }

    private <T> CompletableFuture<Reply<T>> elsewhere(Supplier<Reply<T>> question) {
        try {
            return Tasks.supply(question::get, threads.readers());
        } catch (RejectedExecutionException _) {
            return CompletableFuture.completedFuture(
                    closed ? stopping() : new Reply.Refused<>(new StoreError.TooManyRequests(waiting)));
        }
    }

    private static <T> Reply<T> stopping() {
        return Reply.notApplied(Refusal.STOPPED, "the node is stopping");
    }

    /** Serves no more reads, including queued ones. */
    @Override
    public void close() {
        closed = true;
    }
}
