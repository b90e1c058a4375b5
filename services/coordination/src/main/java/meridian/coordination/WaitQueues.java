package meridian.coordination;

import java.util.concurrent.atomic.AtomicLong;
import meridian.store.Store;

/** The queues that this node's clients wait in or observe. */
final class WaitQueues {
    private final ReferenceCounted<Keys, WaitQueue> open;

    WaitQueues(Store store, CoordinationConfig config, Threads threads, AtomicLong bytes) {
        this.open =
                new ReferenceCounted<>(keys -> new WaitQueue(keys, store, config, threads, bytes), WaitQueue::close);
    }

    /** Each enter needs exactly one leave. */
    WaitQueue enter(Keys keys) {
        return open.enter(keys);
    }

    /** Whether a new request certainly has to wait, as far as this node knows. */
    boolean isLong(Keys keys) {
        return open.peek(keys).filter(WaitQueue::isLong).isPresent();
    }

    void leave(Keys keys) {
        open.leave(keys);
    }
}
