package meridian.net;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Hands outgoing messages from any thread to the link's event loop. At most one link task is scheduled at a time, so
 * that all accumulated messages leave in one write.
 */
final class Inbox {
    private final Queue<Outgoing> arrivals = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean turnWaits = new AtomicBoolean();
    private final Executor loop;
    private final Runnable turn;
    private final Consumer<Outgoing> whenStopped;

    /**
     * @param whenStopped receives messages that cannot be handed over because the loop has stopped; runs on any thread
     */
    Inbox(Executor loop, Runnable turn, Consumer<Outgoing> whenStopped) {
        this.loop = loop;
        this.turn = turn;
        this.whenStopped = whenStopped;
    }

    void add(Outgoing outgoing) {
        arrivals.add(outgoing);
        wake();
    }

    /** Ensures that a turn is scheduled. */
    void wake() {
        if (turnWaits.get() || !turnWaits.compareAndSet(false, true)) {
            return;
        }
        try {
            loop.execute(turn);
        } catch (RejectedExecutionException e) {
            drain(whenStopped);
        }
    }

    /** Passes on all waiting messages. A message that arrives later schedules the link's task again. */
    void drain(Consumer<Outgoing> taker) {
        turnWaits.set(false);
        for (Outgoing next = arrivals.poll(); next != null; next = arrivals.poll()) {
            taker.accept(next);
        }
    }
}
