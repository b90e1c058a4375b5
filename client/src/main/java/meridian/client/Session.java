package meridian.client;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import meridian.client.internal.Deadline;
import meridian.client.internal.Failures;
import meridian.client.internal.LossSignal;
import meridian.client.internal.PendingCall;

/**
 * A lease that is renewed in the background, and everything that is held through it: locks, permits, leaderships,
 * attached keys.
 *
 * <p>It is <em>lost</em> as soon as its lease could have expired: when no renewal was confirmed for a whole TTL,
 * counted from when the last confirmed one was sent. From then on it stays lost, even if the lease still exists; all
 * holders are notified.
 */
public final class Session implements AutoCloseable {
    /** Renewals are due after this fraction of the TTL, and time out after as much, so that two may fail. */
    private static final int RENEWALS_PER_LIFE = 4;

    private final Leases leases;
    private final Lease lease;
    private final Consumer<Session> ended;
    private final LossSignal loss;

    /** Guards the fields below. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition over = lock.newCondition();
    private final Set<PendingCall<?, ?, ?>> dependents = new HashSet<>();
    private Deadline ends;
    private boolean closed;

    private Session(Leases leases, Lease lease, Deadline ends, Executor executor, Consumer<Session> ended) {
        this.leases = leases;
        this.lease = lease;
        this.ends = ends;
        this.ended = ended;
        this.loss = new LossSignal(executor);
    }

    /** @param ended called when it is closed or lost */
    static Session open(Leases leases, Duration timeToLive, Executor executor, Consumer<Session> ended) {
        long requested = Machine.nanos();
        Lease lease = leases.grant(timeToLive);
        if (Deadline.after(requested, lease.timeToLive().dividedBy(RENEWALS_PER_LIFE))
                .hasPassed()) {
            // The grant had to wait, as for the first connection, and the session would begin almost or already lost.
            requested = Machine.nanos();
            if (leases.renew(lease.id(), Deadline.in(leases.calls().settings().timeLimit()))
                            .now()
                    <= 0) {
                throw new SessionLostException("session " + lease.name() + " expired while it was opened", null);
            }
        }
        Session session = new Session(leases, lease, Deadline.after(requested, lease.timeToLive()), executor, ended);
        executor.execute(session::keepAlive);
        return session;
    }

    /** Returns its lease. Attach keys to it to have them deleted with the session. */
    public Lease lease() {
        return lease;
    }

    /** Returns whether its lease certainly still exists, by this process's clock. */
    public boolean isAlive() {
        lock.lock();
        try {
            return !isOver() && !ends.hasPassed();
        } finally {
            lock.unlock();
        }
    }

    /** Throws {@link SessionLostException} unless it {@link #isAlive}. */
    public void requireAlive() {
        expire();
        loss.reason().ifPresent(reason -> {
            throw reason.again();
        });
        lock.lock();
        try {
            if (closed) {
                throw new SessionLostException(this + " is closed", null);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Calls the listener once when the session is lost, on its own thread; immediately if it already is. Not when it is
     * closed.
     */
    public void onLost(Consumer<SessionLostException> listener) {
        loss.onHappening(listener);
    }

    public void forget(Consumer<SessionLostException> listener) {
        loss.forget(listener);
    }

    /** A call that depends on the session: it fails when the session ends. */
    public <P extends PendingCall<?, ?, ?>> P whileAlive(P call) {
        boolean alive;
        lock.lock();
        try {
            alive = !isOver();
            if (alive) {
                dependents.add(call);
            }
        } finally {
            lock.unlock();
        }
        if (!alive) {
            call.fail(new SessionLostException(this + " has ended", null));
        }
        call.whenComplete((response, failure) -> forget(call));
        return call;
    }

    private void forget(PendingCall<?, ?, ?> call) {
        lock.lock();
        try {
            dependents.remove(call);
        } finally {
            lock.unlock();
        }
    }

    private void keepAlive() {
        Duration part = lease.timeToLive().dividedBy(RENEWALS_PER_LIFE);
        Deadline next = Deadline.in(part);
        while (awaitTurn(beforeEnd(next))) {
            long sent = Machine.nanos();
            next = Deadline.after(sent, part);
            renew(sent, beforeEnd(next));
        }
    }

    /** Caps a deadline at the lease's earliest expiry, so that the loss is reported promptly. */
    private Deadline beforeEnd(Deadline deadline) {
        lock.lock();
        try {
            return deadline.earlier(ends);
        } finally {
            lock.unlock();
        }
    }

    /** Waits until the next renewal is due. Returns false if there is nothing to renew any more. */
    private boolean awaitTurn(Deadline turn) {
        lock.lock();
        try {
            long left = turn.remainingNanos();
            while (!isOver() && left > 0) {
                left = over.awaitNanos(left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            lock.unlock();
        }
        expire();
        return !isOver();
    }

    private boolean isOver() {
        lock.lock();
        try {
            return closed || loss.hasHappened();
        } finally {
            lock.unlock();
        }
    }

    private void renew(long sent, Deadline deadline) {
        try {
            long seconds = whileAlive(leases.renew(lease.id(), deadline)).now();
            if (seconds <= 0) {
                lose(this + " is lost: its lease is gone, because it was revoked or was not renewed in time");
            } else {
                confirm(Deadline.after(sent, Duration.ofSeconds(seconds)));
            }
        } catch (MeridianException | CancellationException e) {
            // Renewal is retried until the lease could have expired.
            return;
        }
    }

    private void confirm(Deadline later) {
        lock.lock();
        try {
            // A late renewal does not count: the loss may already have been reported.
            if (!ends.hasPassed()) {
                ends = later;
            }
        } finally {
            lock.unlock();
        }
    }

    private void expire() {
        boolean expired;
        lock.lock();
        try {
            expired = !isOver() && ends.hasPassed();
        } finally {
            lock.unlock();
        }
        if (expired) {
            lose(this + " is lost: no renewal was confirmed for "
                    + lease.timeToLive().toMillis() + " ms, so its lease may have ended");
        }
    }

    private void lose(String why) {
        SessionLostException reason = new SessionLostException(why, null);
        lock.lock();
        try {
            if (closed || !loss.happen(reason)) {
                return;
            }
            over.signalAll();
        } finally {
            lock.unlock();
        }
        loss.report();
        failDependents(reason);
        ended.accept(this);
    }

    private void failDependents(SessionLostException reason) {
        List<PendingCall<?, ?, ?>> failing;
        lock.lock();
        try {
            failing = List.copyOf(dependents);
        } finally {
            lock.unlock();
        }
        failing.forEach(call -> call.fail(reason));
    }

    /** Immediately releases everything that is held through it. */
    @Override
    public void close() {
        try {
            end(Deadline.in(leases.calls().settings().timeLimit())).uninterrupted();
        } catch (MeridianException e) {
            if (!Failures.isLeaseGone(e)) {
                throw e;
            }
        }
    }

    /** Ends the session without throwing. Returns true if its lease certainly existed until now. */
    public boolean endQuietly() {
        boolean alive = isAlive();
        try {
            end(Deadline.in(leases.calls().settings().timeLimit())).uninterrupted();
            return alive;
        } catch (MeridianException e) {
            return false;
        }
    }

    public PendingCall<?, ?, ?> end(Deadline deadline) {
        lock.lock();
        try {
            closed = true;
            over.signalAll();
        } finally {
            lock.unlock();
        }
        ended.accept(this);
        failDependents(new SessionLostException(this + " is closed", null));
        return leases.revoke(lease.id(), deadline);
    }

    @Override
    public String toString() {
        return "session " + lease.name();
    }
}
