package meridian.raft;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.LongSupplier;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/**
 * A loop that holds no thread while it waits. Its turns run one after the other, on a pool that all groups share. A turn may
 * block: the pool grows, by one thread for each loop at most.
 *
 * <p>A virtual thread would be simpler. But a few long reads can occupy all carriers, and a heartbeat must not wait for them.
 */
final class PooledLoop {
    private static final long IDLE_SECONDS = 5;
    private static final Executor POOL = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, IDLE_SECONDS, SECONDS, new SynchronousQueue<>(), Tasks.stateThreads("raft-loop-"));
    private static final ScheduledThreadPoolExecutor TIMER =
            new ScheduledThreadPoolExecutor(1, Tasks.threads("raft-loop-timer"));

    static {
        TIMER.setRemoveOnCancelPolicy(true);
    }

    private enum State {
        NEW,
        WAITING,
        RUNNING,
        /** Running, and another turn follows at once. */
        WOKEN,
        STOPPING,
        STOPPED
    }

    private final LongSupplier turn;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    private State state = State.NEW;
    private @Nullable Future<?> alarm;
    private @Nullable Thread runner;

    /** @param turn returns the milliseconds until the next turn; if it throws, the loop stops */
    PooledLoop(LongSupplier turn) {
        this.turn = turn;
    }

    synchronized void start() {
        if (state == State.NEW) {
            state = State.WAITING;
            wake();
        }
    }

    /** Starts a turn now, or right after the running one. */
    synchronized void wake() {
        if (state == State.RUNNING) {
            state = State.WOKEN;
        } else if (state == State.WAITING) {
            POOL.execute(this::run);
            state = State.RUNNING;
            cancelAlarm();
        }
    }

    /** Interrupts a running turn, and completes when it has finished. */
    CompletableFuture<Void> stop() {
        synchronized (this) {
            if (state == State.RUNNING || state == State.WOKEN || state == State.STOPPING) {
                state = State.STOPPING;
                if (runner != null && !runner.equals(Thread.currentThread())) {
                    runner.interrupt();
                }
                return stopped;
            }
            state = State.STOPPED;
            cancelAlarm();
        }
        stopped.complete(null);
        return stopped;
    }

    private void run() {
        boolean waits = false;
        try {
            while (!waits && beginTurn()) {
                waits = waitsAfterTurn(turn.getAsLong());
            }
        } finally {
            if (!waits) {
                end();
            }
        }
    }

    private synchronized boolean beginTurn() {
        if (state == State.STOPPING) {
            return false;
        }
        state = State.RUNNING;
        runner = Thread.currentThread();
        return true;
    }

    private synchronized boolean waitsAfterTurn(long millis) {
        runner = null;
        if (state != State.RUNNING) {
            return false;
        }
        state = State.WAITING;
        alarm = TIMER.schedule(this::wake, millis, MILLISECONDS);
        return true;
    }

    private void end() {
        synchronized (this) {
            runner = null;
            state = State.STOPPED;
        }
        stopped.complete(null);
    }

    private void cancelAlarm() {
        if (alarm != null) {
            alarm.cancel(false);
        }
    }
}
