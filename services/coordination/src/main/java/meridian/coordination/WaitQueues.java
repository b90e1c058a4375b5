package meridian.coordination;

import meridian.store.Store;

/** The queues that somebody of this node stands in or looks at. */
final class WaitQueues {
    private final ReferenceCounted<Keys, WaitQueue> open;

    WaitQueues(Store store, CoordinationConfig config, Threads threads) {
        this.open = new ReferenceCounted<>(keys -> new WaitQueue(keys, store, config, threads), WaitQueue::close);
    }

    /** Whoever enters leaves again, once. */
    WaitQueue enter(Keys keys) {
        return open.enter(keys);
    }

    /** Surely has to wait who comes now, as far as this node knows. */
    boolean isLong(Keys keys) {
        return open.peek(keys).filter(WaitQueue::isLong).isPresent();
    }

    void leave(Keys keys) {
        open.leave(keys);
    }
}
