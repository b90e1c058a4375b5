package meridian.store;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;
import meridian.base.Backoff;
import meridian.base.Bytes;
import meridian.base.Outcome;
import meridian.base.Randomness;
import meridian.base.Urgency;
import meridian.raft.Command;
import meridian.raft.Replicator.Applied;
import meridian.store.log.CommandResult;
import meridian.store.log.ResultCodec;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;
import org.jspecify.annotations.Nullable;

/**
 * Opens the deduplication session on demand: through the log at the first write, and again when the state machine has
 * expired it. All attempts carry the same nonce, so opening is idempotent.
 */
final class DedupSessionOpener implements AutoCloseable {
    private final Submitter.Log log;
    private final Threads threads;
    private final Backoff backoff;
    private final Randomness randomness;
    private final ObjLongConsumer<PendingWrite<?>> onward;
    private final List<PendingWrite<?>> waiting = new ArrayList<>();
    private volatile long session = Command.NO_SESSION;
    private boolean opening;
    private boolean closed;

    /** @param onward takes submissions together with the session they are to use */
    DedupSessionOpener(
            Submitter.Log log,
            Threads threads,
            Backoff backoff,
            Randomness randomness,
            ObjLongConsumer<PendingWrite<?>> onward) {
        this.log = log;
        this.threads = threads;
        this.backoff = backoff;
        this.randomness = randomness;
        this.onward = onward;
    }

    /** Forwards the submission with the session, as soon as there is one. */
    void use(PendingWrite<?> write) {
        long current = session;
        if (current == Command.NO_SESSION) {
            current = join(write);
        }
        if (current != Command.NO_SESSION) {
            onward.accept(write, current);
        }
    }

    /** The session, or none if the submission was queued to wait for it. */
    private long join(PendingWrite<?> write) {
        boolean open;
        synchronized (this) {
            if (session != Command.NO_SESSION || closed) {
                return session;
            }
            waiting.add(write);
            open = !opening;
            opening = true;
        }
        if (open) {
            open(StoreCodec.encode(new StoreCommand.OpenSession(randomness.nextLong())), 1);
        }
        return Command.NO_SESSION;
    }

    private void open(Bytes body, int attempts) {
        log.submit(Command.sessionless(body), Urgency.AT_ONCE).whenComplete((outcome, _) -> {
            long opened = opened(outcome);
            if (opened == Command.NO_SESSION) {
                openAgain(body, attempts);
            } else {
                publish(opened).forEach(write -> onward.accept(write, opened));
            }
        });
    }

    private static long opened(@Nullable Outcome<Applied> outcome) {
        if (outcome instanceof Outcome.Applied<Applied>(Applied applied)
                && ResultCodec.NUMBER.decode(applied.result())
                        instanceof CommandResult.Given<Long>(Reply.Done<Long>(Long id, Reply.Header _))) {
            return id;
        }
        return Command.NO_SESSION;
    }

    private void openAgain(Bytes body, int attempts) {
        synchronized (this) {
            waiting.removeIf(PendingWrite::isDone);
            if (waiting.isEmpty()) {
                opening = false;
                return;
            }
        }
        threads.later(backoff.pause(attempts), () -> open(body, attempts + 1));
    }

    private synchronized List<PendingWrite<?>> publish(long opened) {
        session = opened;
        opening = false;
        List<PendingWrite<?>> ready = List.copyOf(waiting);
        waiting.clear();
        return ready;
    }

    /** The state machine does not know this session: the next write opens a new one. */
    synchronized void expired(long old) {
        if (session == old) {
            session = Command.NO_SESSION;
        }
    }

    /** Closes the session in the state machine, best effort. */
    @Override
    public void close() {
        long last;
        synchronized (this) {
            closed = true;
            waiting.clear();
            last = session;
            session = Command.NO_SESSION;
        }
        if (last != Command.NO_SESSION) {
            log.submit(Command.sessionless(StoreCodec.encode(new StoreCommand.CloseSession(last))), Urgency.AT_ONCE);
        }
    }
}
