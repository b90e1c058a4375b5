package meridian.client.internal;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import meridian.client.InvalidRequestException;
import meridian.client.MeridianException;
import meridian.client.NotAppliedException;
import meridian.client.OutcomeUnknownException;
import meridian.client.Session;
import org.jspecify.annotations.Nullable;

/**
 * Acquires a resource for this client's threads, one at a time, each with its own ticket. A thread that gives up leaves
 * nothing in the queue, and the next one does not start before that is certain.
 *
 * @param key identifies the resource within the client: its name and its session's owner
 */
public record LocalQueueAcquire(
        Calls calls, LocalQueues turns, Object key, QueuedResource resource, Supplier<Session> session)
        implements AcquireStrategy {
    @Override
    public Optional<ReentrantHold> heldBy(Thread thread) {
        LocalQueue turn = turns.enter(key);
        try {
            return turn.heldBy(thread);
        } finally {
            turns.leave(key);
        }
    }

    @Override
    public Optional<ReentrantHold> enter(@Nullable Thread owner, Deadline deadline) throws InterruptedException {
        LocalQueue turn = queue();
        boolean isMine = false;
        try {
            isMine = turn.await(deadline);
        } finally {
            if (!isMine) {
                turns.leave(key);
            }
        }
        return isMine ? compete(turn, owner, deadline) : Optional.empty();
    }

    private LocalQueue queue() {
        LocalQueue turn = turns.enter(key);
        if (turn.waiting() >= calls.settings().lockWaitersMax()) {
            turns.leave(key);
            throw new NotAppliedException(
                    calls.settings().lockWaitersMax() + " threads of this client wait for the same name already."
                            + " Let fewer wait, or raise lockWaitersMax.",
                    null);
        }
        return turn;
    }

    private Optional<ReentrantHold> compete(LocalQueue turn, @Nullable Thread owner, Deadline deadline)
            throws InterruptedException {
        Session through = null;
        boolean won = false;
        try {
            through = session.get();
            Ticket ticket = resource.enter(through, deadline);
            won = true;
            return Optional.of(begin(turn, owner, ticket));
        } catch (NotAppliedException | OutcomeUnknownException e) {
            if (Thread.interrupted()) {
                // The interrupt came while a session was being opened, which does not wait for other clients and only
                // keeps the flag.
                throw new InterruptedException("interrupted before it entered the queue");
            }
            if (deadline.isWithin(calls.settings().retryPauseMax())) {
                return Optional.empty();
            }
            throw e;
        } catch (InvalidRequestException e) {
            throw Failures.lostIfSo(e, through);
        } finally {
            if (!won) {
                withdraw(turn, through);
            }
        }
    }

    @Override
    public Optional<ReentrantHold> enterNow(@Nullable Thread owner) {
        LocalQueue turn = turns.enter(key);
        if (!turn.takeNow()) {
            turns.leave(key);
            return Optional.empty();
        }
        if (!isFree(turn)) {
            return Optional.empty();
        }
        try {
            // Another client may still get ahead: do not wait for it.
            return compete(turn, owner, Deadline.in(calls.settings().attemptLimit()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotAppliedException("it was interrupted, and leaves nothing in the queue", e);
        }
    }

    /** Returns whether the resource is free, and otherwise passes the turn to the next thread. */
    private boolean isFree(LocalQueue turn) {
        boolean free = false;
        try {
            free = resource.isFree(session.get());
            return free;
        } finally {
            if (!free) {
                pass(turn);
            }
        }
    }

    private ReentrantHold begin(LocalQueue turn, @Nullable Thread owner, Ticket ticket) {
        ReentrantHold holding = new ReentrantHold(calls, ticket, owner, new AtTheEnd(turn));
        turn.taken(holding);
        holding.begin();
        return holding;
    }

    /** The session's queue entry is removed first, or the next thread would find and reuse it. */
    private void withdraw(LocalQueue turn, @Nullable Session through) {
        if (through == null || !through.isAlive()) {
            pass(turn);
        } else {
            insist(turn, through, resource.leave(through), () -> resource.leave(through));
        }
    }

    private void insist(
            LocalQueue turn, Session through, CompletableFuture<?> removing, Supplier<CompletableFuture<?>> again) {
        removing.whenComplete((removed, failure) -> {
            if (mayHelp(failure) && through.isAlive() && !calls.isClosed()) {
                calls.later(calls.settings().retryPauseMax(), () -> insist(turn, through, again.get(), again));
            } else {
                pass(turn);
            }
        });
    }

    private static boolean mayHelp(@Nullable Throwable failure) {
        return failure != null
                && switch (Failures.unwrapped(failure)) {
                    case NotAppliedException nothing -> true;
                    case OutcomeUnknownException open -> true;
                    case Throwable other -> false;
                };
    }

    private void pass(LocalQueue turn) {
        turn.pass();
        turns.leave(key);
    }

    /** Handles the end of a hold acquired here. */
    private final class AtTheEnd implements ReentrantHold.Release {
        private final LocalQueue turn;

        AtTheEnd(LocalQueue turn) {
            this.turn = turn;
        }

        @Override
        public boolean release(ReentrantHold holding) {
            Ticket ticket = holding.ticket();
            turn.givenBack();
            PendingCall<?, ?, Boolean> releasing = resource.release(ticket);
            insist(turn, ticket.session(), releasing, () -> resource.release(ticket));
            try {
                return releasing.uninterrupted();
            } catch (MeridianException e) {
                return false;
            }
        }

        @Override
        public void lost(ReentrantHold holding) {
            turn.passLost(holding);
        }

        @Override
        public void noticed(ReentrantHold holding) {
            turn.noticed(holding);
            turns.leave(key);
        }
    }
}
