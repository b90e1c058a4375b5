package meridian.store;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.base.Outcome.Refusal;
import meridian.base.Urgency;
import meridian.store.log.CommandResult;
import meridian.store.log.ResultCodec;
import meridian.store.log.StoreCodec;
import org.jspecify.annotations.Nullable;

/**
 * One write, from the first attempt to its outcome: waiting for an attempt, in flight, or finished. It records whether
 * an earlier attempt may have been applied, because it can then no longer report "not applied".
 */
final class PendingWrite<T> extends CompletableFuture<Reply<T>> {
    private final Bytes body;
    private final ResultCodec.Of<T> codec;
    private final Urgency urgency;
    private final long deadlineNanos;
    private long number;
    private long session;
    private int attempts;
    private boolean inFlight;
    private boolean doubtful;
    private boolean ended;
    private long leaderSeenNanos;
    private @Nullable Boolean bulk;

    PendingWrite(Bytes body, ResultCodec.Of<T> codec, Urgency urgency, long deadlineNanos) {
        this.body = body;
        this.codec = codec;
        this.urgency = urgency;
        this.deadlineNanos = deadlineNanos;
    }

    /** Set once, before the submission is published. */
    void number(long given) {
        this.number = given;
    }

    long number() {
        return number;
    }

    Bytes body() {
        return body;
    }

    Urgency urgency() {
        return urgency;
    }

    boolean isOverdue(long nowNanos) {
        return nowNanos - deadlineNanos >= 0;
    }

    /**
     * Whether an overdue write keeps waiting, because it may delete many keys and a leader may still be applying it. That is so while an
     * attempt is in flight, or if one may have been applied and a recent one has not been refused for lack of a leader.
     */
    synchronized boolean mayBeDeleting(long nowNanos, StoreConfig.Requests limits) {
        if (bulk == null) {
            bulk = StoreCodec.decode(body).isBulkDelete();
        }
        Duration elapsed = limits.timeout().plusNanos(nowNanos - deadlineNanos);
        boolean accepted = inFlight
                || (doubtful && nowNanos - leaderSeenNanos < limits.timeout().toNanos());
        return bulk && accepted && elapsed.compareTo(limits.deleteTimeout()) < 0;
    }

    synchronized void leaderSeen(long nowNanos) {
        leaderSeenNanos = nowNanos;
    }

    CommandResult<T> decode(Bytes response) {
        return codec.decode(response);
    }

    synchronized long session() {
        return session;
    }

    synchronized int attempts() {
        return attempts;
    }

    /** Whether an attempt with an unknown outcome may have been applied. */
    synchronized boolean isDoubtful() {
        return doubtful;
    }

    /** Starts an attempt; false if the submission has already finished. */
    synchronized boolean begin(long inSession) {
        if (ended) {
            return false;
        }
        session = inSession;
        attempts++;
        inFlight = true;
        return true;
    }

    /**
     * Records a failed attempt; false if the submission has already finished.
     *
     * @param certain whether this attempt is known not to have been applied
     */
    synchronized boolean failed(boolean certain) {
        inFlight = false;
        doubtful |= !certain;
        return !ended;
    }

    /** Finishes the submission; only the first caller may complete it. */
    synchronized boolean end() {
        boolean first = !ended;
        ended = true;
        return first;
    }

    /** Finishes the submission without a result. Empty if it has already finished. */
    synchronized Optional<Reply<T>> abort(Refusal refusal, String message) {
        if (!end()) {
            return Optional.empty();
        }
        return Optional.of(
                doubtful || inFlight
                        ? Reply.unknown("the write may have been done: " + message)
                        : Reply.notApplied(refusal, message));
    }
}
