package meridian.store;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Backoff;
import meridian.base.Bytes;
import meridian.base.Limit;
import meridian.base.OnDemandTimer;
import meridian.base.Outcome;
import meridian.base.Outcome.Refusal;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.base.Urgency;
import meridian.raft.Command;
import meridian.raft.Replicator;
import meridian.raft.Replicator.Applied;
import meridian.store.log.CommandResult;
import meridian.store.log.ResultCodec;
import org.jspecify.annotations.Nullable;

/**
 * Submits writes through the log, each exactly once or with the outcome "unknown".
 *
 * <p>All writes of the node share one session; each has a sequence number that all its attempts repeat, so that the
 * state machine deduplicates them. Numbers continue across sessions. An attempt that failed or has an unknown outcome
 * is retried until the deadline; only a session that expires during an attempt with an unknown outcome ends the write,
 * because a retry in another session could apply it twice.
 *
 * <p>On the fast path a write takes one short lock to get its number and one to release it.
 */
public final class Submitter implements AutoCloseable {
    private static final Duration SWEEP = Duration.ofMillis(100);

    private final Log log;
    private final Ticker ticker;
    private final Threads threads;
    private final Backoff backoff;
    private final Limit limit;
    private final StoreConfig.Requests limits;
    private final PendingWrites pending;
    private final DedupSessionOpener sessions;
    private final OnDemandTimer sweeper;
    private final AtomicLong failed = new AtomicLong();
    private volatile boolean closed;

    /** Makes one attempt to submit a command: see {@link Replicator#submit}. */
    @FunctionalInterface
    public interface Log {
        CompletableFuture<Outcome<Applied>> submit(Command command, Urgency urgency);
    }

    public Submitter(Log log, StoreConfig.Requests limits, Ticker ticker, Threads threads, Randomness randomness) {
        this.log = log;
        this.ticker = ticker;
        this.threads = threads;
        this.backoff = new Backoff(limits.backoffMin(), limits.backoffMax(), randomness);
        this.limit = limits.pending();
        this.limits = limits;
        this.pending = new PendingWrites(limit);
        this.sessions = new DedupSessionOpener(log, threads, backoff, randomness, this::send);
        this.sweeper = new OnDemandTimer(task -> threads.later(SWEEP, task), this::sweep);
    }

    /** @param codec decodes the result of this kind of command */
    public <T> CompletableFuture<Reply<T>> submit(Bytes body, ResultCodec.Of<T> codec) {
        return submit(body, codec, Urgency.AT_ONCE);
    }

    public <T> CompletableFuture<Reply<T>> submit(Bytes body, ResultCodec.Of<T> codec, Urgency urgency) {
        PendingWrite<T> write = new PendingWrite<>(
                body, codec, urgency, ticker.nanos() + limits.timeout().toNanos());
        if (closed) {
            return CompletableFuture.completedFuture(stopped());
        }
        if (!pending.add(write)) {
            failed.incrementAndGet();
            return CompletableFuture.completedFuture(
                    Reply.notApplied(Refusal.OVERLOADED, limit.exceeded(limit.max() + 1)));
        }
        sweeper.start();
        attempt(write);
        return write;
    }

    /** Only a write that was certainly not applied may move to another session. */
    private void attempt(PendingWrite<?> write) {
        if (write.isDoubtful()) {
            send(write, write.session());
        } else {
            sessions.use(write);
        }
    }

    private <T> void send(PendingWrite<T> write, long session) {
        if (closed) {
            abort(write, Refusal.STOPPED, "the node is stopping");
        } else if (write.begin(session)) {
            log.submit(new Command(session, write.number(), pending.lowest(), write.body()), write.urgency())
                    .whenComplete((outcome, problem) -> attempted(write, outcome, problem));
        }
    }

    private <T> void attempted(PendingWrite<T> write, @Nullable Outcome<Applied> outcome, @Nullable Throwable problem) {
        // A new leader refuses all writes until it has applied the entries of its predecessor.
        if (outcome instanceof Outcome.Unknown<Applied>
                || (outcome instanceof Outcome.NotApplied<Applied>(Refusal why, String _)
                        && why != Refusal.NO_LEADER)) {
            write.leaderSeen(ticker.nanos());
        }
        switch (outcome) {
            case Outcome.Applied<Applied>(Applied applied) -> responded(write, applied.result());
            case Outcome.NotApplied<Applied>(Refusal refusal, String message) -> refused(write, refusal, message);
            case Outcome.Unknown<Applied>(String message) -> failed(write, false, message);
            case null -> failed(write, false, "the attempt failed: " + problem);
        }
    }

    private <T> void responded(PendingWrite<T> write, Bytes result) {
        switch (write.decode(result)) {
            case CommandResult.Given<T>(Reply<T> reply) -> end(write, reply);
            case CommandResult.SessionExpired<T>() -> sessionExpired(write);
            case CommandResult.Forgotten<T>() ->
                end(write, Reply.unknown("the write was done, but its result was too large to be kept"));
            case CommandResult.Malformed<T>(String reason) ->
                end(write, Reply.unknown("the leader did not understand the write: " + reason));
        }
    }

    private void refused(PendingWrite<?> write, Refusal refusal, String message) {
        switch (refusal) {
            case SESSION_EXPIRED -> sessionExpired(write);
            // A stopping leader will have a successor.
            case NO_LEADER, LEADER_CHANGED, STOPPED -> failed(write, true, message);
            case OVERLOADED -> {
                if (write.isDoubtful()) {
                    failed(write, true, message);
                } else {
                    refuse(write, refusal, message);
                }
            }
            case TOO_LARGE, INVALID, OVERTAKEN -> refuse(write, refusal, message);
        }
    }

    private void sessionExpired(PendingWrite<?> write) {
        if (!write.failed(true)) {
            return;
        }
        sessions.expired(write.session());
        if (write.isDoubtful()) {
            abort(write, Refusal.SESSION_EXPIRED, "the session expired before the outcome of an attempt was known");
        } else {
            again(write, "the session is not known any more");
        }
    }

    private void failed(PendingWrite<?> write, boolean certain, String message) {
        if (write.failed(certain)) {
            again(write, message);
        }
    }

    private void refuse(PendingWrite<?> write, Refusal refusal, String message) {
        write.failed(true);
        abort(write, refusal, message);
    }

    private void again(PendingWrite<?> write, String message) {
        if (closed) {
            abort(write, Refusal.STOPPED, "the node is stopping");
        } else if (write.isOverdue(ticker.nanos()) && !write.mayBeDeleting(ticker.nanos(), limits)) {
            abort(write, Refusal.NO_LEADER, message);
        } else {
            threads.later(backoff.pause(write.attempts()), () -> attempt(write));
        }
    }

    private <T> void abort(PendingWrite<T> write, Refusal refusal, String message) {
        write.abort(refusal, message).ifPresent(outcome -> {
            failed.incrementAndGet();
            finish(write, outcome);
        });
    }

    private <T> void end(PendingWrite<T> write, Reply<T> outcome) {
        if (write.end()) {
            finish(write, outcome);
        }
    }

    private <T> void finish(PendingWrite<T> write, Reply<T> outcome) {
        pending.settle(write.number());
        write.complete(outcome);
    }

    long pending() {
        return pending.count();
    }

    long pendingMax() {
        return limit.max();
    }

    /** Returns the number of abandoned writes. */
    long failed() {
        return failed.get();
    }

    /** Times out overdue writes, including attempts that the log never completes. Returns whether writes remain. */
    private boolean sweep() {
        for (PendingWrite<?> write : pending.overdue(ticker.nanos())) {
            if (!write.mayBeDeleting(ticker.nanos(), limits)) {
                abort(write, Refusal.NO_LEADER, "no outcome in " + limits.timeout());
            }
        }
        return !closed && pending.count() > 0;
    }

    /** Fails all pending writes. */
    @Override
    public void close() {
        closed = true;
        for (PendingWrite<?> write : pending.all()) {
            abort(write, Refusal.STOPPED, "the node is stopping");
        }
        sessions.close();
    }

    private static <T> Reply<T> stopped() {
        return Reply.notApplied(Refusal.STOPPED, "the node is stopping");
    }
}
