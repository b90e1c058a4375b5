package meridian.coordination;

import org.jspecify.annotations.Nullable;

/** A subscription to an election, until it is closed. */
public final class Observation implements AutoCloseable {
    private final ReferenceCounted<Keys, WaitQueue> queues;
    private final Keys keys;
    private final LeaderObserver observer;
    private @Nullable WaitQueue queue;
    private boolean closed;

    Observation(ReferenceCounted<Keys, WaitQueue> queues, Keys keys, LeaderObserver observer) {
        this.queues = queues;
        this.keys = keys;
        this.observer = observer;
    }

    synchronized void begin() {
        if (!closed) {
            queue = queues.enter(keys);
            queue.join(observer);
        }
    }

    /** May be followed by one last in-flight call. */
    @Override
    public synchronized void close() {
        closed = true;
        if (queue != null) {
            queue.leave(observer);
            queues.leave(keys);
            queue = null;
        }
    }
}
