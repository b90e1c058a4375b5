package meridian.store.shard;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Limit;
import meridian.store.Store;
import meridian.store.StoreConfig;
import meridian.store.StoreError;
import meridian.store.WatchQuery;
import meridian.store.watch.WatcherMemory;

/** Limits the number of a node's routed watchers, and the bytes of the events that they buffer. */
final class WatchBudget {
    private final StoreConfig.Watches limits;
    private final Set<RoutedWatcher> watchers = ConcurrentHashMap.newKeySet();
    private final Semaphore cursors;
    private final WatcherMemory.Account memory = WatcherMemory.OF_PROCESS.account();
    private final AtomicLong bytes = new AtomicLong();

    WatchBudget(StoreConfig.Watches limits) {
        this.limits = limits;
        this.cursors = new Semaphore(limits.watchersMax());
    }

    /** A watcher counts once for each shard that it starts with. */
    Optional<StoreError> add(RoutedWatcher watcher, WatchQuery query, int shards) {
        if (!cursors.tryAcquire(shards)) {
            return Optional.of(new StoreError.TooManyRequests(limits.watchers()));
        }
        Optional<Limit> exceeded = memory.charge(shards * WatcherMemory.sizeOf(query));
        if (exceeded.isPresent()) {
            cursors.release(shards);
            return exceeded.map(StoreError.TooManyRequests::new);
        }
        watchers.add(watcher);
        return Optional.empty();
    }

    void remove(RoutedWatcher watcher, WatchQuery query, int shards) {
        if (watchers.remove(watcher)) {
            memory.release(shards * WatcherMemory.sizeOf(query));
            cursors.release(shards);
        }
    }

    void buffered(long change) {
        bytes.addAndGet(change);
    }

    /** At the limit, the watchers of slow clients give up their events, and fetch them again later. */
    boolean hasRoom() {
        if (bytes.get() >= limits.queuedBytesMax()) {
            watchers.forEach(RoutedWatcher::evictIfSlow);
        }
        return bytes.get() < limits.queuedBytesMax();
    }

    Store.Watches load() {
        return new Store.Watches(watchers.size(), 0, bytes.get());
    }
}
