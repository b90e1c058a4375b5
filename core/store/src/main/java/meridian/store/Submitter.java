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
import meridian.store.state.CommandResult;
import meridian.store.state.ResultCodec;
import org.jspecify.annotations.Nullable;

/**
 * Brings writes through the log, each exactly once or with an honest "unknown".
 *
 * <p>All writes of the node share one session; each has a number of its own, which all its attempts repeat, so that the
 * state machine does it once however many of them arrive. Numbers go on over a change of the session. An attempt that
 * failed, or whose fate is unknown, is repeated until the deadline; only a session that ended under an attempt of
 * unknown fate ends the write, because a repetition in another session could do it twice.
 *
 * <p>On the way that goes well a write takes one short lock to get its number and one to give it back.
 */
public final class Submitter implements AutoCloseable {
    private static final Duration SWEEP = Duration.ofMillis(100);

    private final Replicator replicator;
    private final Ticker ticker;
    private final Threads threads;
    private final Backoff backoff;
    private final Limit limit;
    private final long timeoutNanos;
    private final PendingWrites pending;
    private final DedupSessionOpener sessions;
    private final OnDemandTimer sweeper;
    private final AtomicLong failed = new AtomicLong();
    private volatile boolean closed;

    Submitter(
            Replicator replicator, StoreConfig.Requests limits, Ticker ticker, Threads threads, Randomness randomness) {
        this.replicator = replicator;
        this.ticker = ticker;
        this.threads = threads;
        this.backoff = new Backoff(limits.backoffMin(), limits.backoffMax(), randomness);
        this.limit = limits.pending();
        this.timeoutNanos = limits.timeout().toNanos();
        this.pending = new PendingWrites(limit);
        this.sessions = new DedupSessionOpener(replicator, threads, backoff, randomness, this::send);
        this.sweeper = new OnDemandTimer(task -> threads.later(SWEEP, task), this::sweep);
    }

    /** @param codec reads the answer to this kind of command */
    public <T> CompletableFuture<Reply<T>> submit(Bytes body, ResultCodec.Of<T> codec) {
        return submit(body, codec, Urgency.AT_ONCE);
    }

    public <T> CompletableFuture<Reply<T>> submit(Bytes body, ResultCodec.Of<T> codec, Urgency urgency) {
        PendingWrite<T> write = new PendingWrite<>(body, codec, urgency, ticker.nanos() + timeoutNanos);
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

    /** Only a write that surely was not done yet may go to another session than before. */
    private void attempt(PendingWrite<?> write) {
        if (write.isDoubtful()) {
            send(write, write.session());
        } else {
            sessions.use(write);
        }
    }

    private <T> void send(PendingWrite<T> write, long session) {
        if (closed) {
            giveUp(write, Refusal.STOPPED, "the node is stopping");
        } else if (write.begin(session)) {
            replicator
                    .submit(new Command(session, write.number(), pending.lowest(), write.body()), write.urgency())
                    .whenComplete((outcome, problem) -> attempted(write, outcome, problem));
        }
    }

    private <T> void attempted(PendingWrite<T> write, @Nullable Outcome<Applied> outcome, @Nullable Throwable problem) {
        switch (outcome) {
            case Outcome.Applied<Applied>(Applied applied) -> answered(write, applied.result());
            case Outcome.NotApplied<Applied>(Refusal refusal, String message) -> refused(write, refusal, message);
            case Outcome.Unknown<Applied>(String message) -> failed(write, false, message);
            case null -> failed(write, false, "the attempt failed: " + problem);
        }
    }

    private <T> void answered(PendingWrite<T> write, Bytes result) {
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
            // A leader that stops has a successor.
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
            giveUp(write, Refusal.SESSION_EXPIRED, "the session ended before the fate of an attempt was known");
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
        giveUp(write, refusal, message);
    }

    private void again(PendingWrite<?> write, String message) {
        if (closed) {
            giveUp(write, Refusal.STOPPED, "the node is stopping");
        } else if (write.isOverdue(ticker.nanos())) {
            giveUp(write, Refusal.NO_LEADER, message);
        } else {
            threads.later(backoff.pause(write.attempts()), () -> attempt(write));
        }
    }

    private <T> void giveUp(PendingWrite<T> write, Refusal refusal, String message) {
        write.giveUp(refusal, message).ifPresent(outcome -> {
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

    /** How many writes were given up. */
    long failed() {
        return failed.get();
    }

    /** Ends what is overdue, also attempts that the log never answers. Returns whether writes remain. */
    private boolean sweep() {
        for (PendingWrite<?> write : pending.overdue(ticker.nanos())) {
            giveUp(write, Refusal.NO_LEADER, "no outcome in " + Duration.ofNanos(timeoutNanos));
        }
        return !closed && pending.count() > 0;
    }

    /** Ends all writes that have no outcome yet. */
    @Override
    public void close() {
        closed = true;
        for (PendingWrite<?> write : pending.all()) {
            giveUp(write, Refusal.STOPPED, "the node is stopping");
        }
        sessions.close();
    }

    private static <T> Reply<T> stopped() {
        return Reply.notApplied(Refusal.STOPPED, "the node is stopping");
    }
}
