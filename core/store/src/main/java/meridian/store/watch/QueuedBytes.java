package meridian.store.watch;

import java.util.concurrent.atomic.AtomicLong;

/** Total bytes in the queues of all watchers of the node; a shared segment counts once. */
final class QueuedBytes {
    private final long max;
    private final AtomicLong bytes = new AtomicLong();

    QueuedBytes(long max) {
        this.max = max;
    }

    boolean isFull() {
        return bytes.get() > max;
    }

    long now() {
        return bytes.get();
    }

    void hold(Segment segment) {
        if (segment.hold()) {
            bytes.addAndGet(segment.bytes());
        }
    }

    void release(Segment segment) {
        if (segment.release()) {
            bytes.addAndGet(-segment.bytes());
        }
    }
}
