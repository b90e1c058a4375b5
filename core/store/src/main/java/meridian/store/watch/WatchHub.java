package meridian.store.watch;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import meridian.base.KeyRange;
import meridian.base.Limit;
import meridian.store.EventFilter;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.StoreConfig;
import meridian.store.StoreError;
import meridian.store.Threads;
import meridian.store.WatchEvent;
import meridian.store.WatchQuery;
import meridian.store.Watcher;
import meridian.store.state.AppliedListener;
import meridian.store.state.History;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches changes from the state machine to the watchers.
 *
 * <p>The apply thread only adds an entry's changes to the backlog. The hub's thread takes them out, finds the matching
 * ranges once per change, and offers the same event list to all watchers of a range. A full backlog is cleared, and the
 * hub catches up from the history, once for all watchers, until the backlog suffices again; so its memory is bounded
 * and the watchers do not notice. Only if that history is compacted, or has a revision with too many events, does each watcher catch up by
 * itself, and those that cannot are canceled.
 *
 * <p>Watchers also join and leave by messages, so that the index is confined to the hub's thread. The order between
 * those messages and the changes does not matter: see {@link RangeWatcher}. Without watchers, changes are not even
 * kept: the first one to join has a view that includes them all.
 */
public final class WatchHub implements AppliedListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WatchHub.class);
    private static final int READ_AT_ONCE = 1 << 20;
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

    private final History history;
    private final Threads threads;
    private final StoreConfig.Watches config;
    private final Limit limit;
    private final WatcherMemory.Account memory;
    private final QueuedBytes queuedBytes;
    private final AtomicLong fellBehind = new AtomicLong();
    private final AtomicBoolean isPermissionCheckPosted = new AtomicBoolean();

    // Guarded by the lock.
    private final Object lock = new Object();
    private final SegmentQueue backlog;
    private final Deque<Runnable> messages = new ArrayDeque<>();
    private final Deque<Sync> syncs = new ArrayDeque<>();
    private long backlogMissed;
    private long offered;
    private int watchers;
    private int watchersOfPrevious;
    private boolean running;
    private volatile boolean closed;

    // Confined to the hub's thread.
    private final IntervalIndex<Map<EventFilter, WatcherGroup>> index = new IntervalIndex<>();
    private final Map<RangeWatcher, Supplier<Optional<StoreError>>> permissions = new LinkedHashMap<>();
    private volatile long dispatched;

    private record Sync(long revision, RangeWatcher watcher) {}

    public WatchHub(History history, Threads threads, StoreConfig.Watches config) {
        this(history, threads, config, WatcherMemory.OF_PROCESS);
    }

    WatchHub(History history, Threads threads, StoreConfig.Watches config, WatcherMemory memory) {
        this.memory = memory.account();
        this.history = history;
        this.threads = threads;
        this.config = config;
        this.limit = config.watchers();
        this.queuedBytes = new QueuedBytes(config.queuedBytesMax());
        this.backlog = new SegmentQueue(config.backlogEventsMax(), config.backlogBytesMax());
    }

    /** Everything up to this revision was offered to all watchers that have joined. */
    long dispatched() {
        return dispatched;
    }

    boolean isClosed() {
        return closed;
    }

    // From any thread.

    public Watcher watch(WatchQuery query, Watcher.Listener listener) {
        Optional<Limit> exceeded = admit(query);
        if (exceeded.isPresent()) {
            RefusedWatcher refused =
                    new RefusedWatcher(new StoreError.TooManyRequests(exceeded.get()), history.revision());
            post(() -> listener.ready(refused));
            return refused;
        }
        RangeWatcher watcher =
                new RangeWatcher(this, history, queuedBytes, config, query, listener, history.revision());
        post(() -> join(watcher));
        return watcher;
    }

    /** Returns a watcher that ends when the check fails. */
    public Watcher watch(WatchQuery query, Watcher.Listener listener, Supplier<Optional<StoreError>> permission) {
        Watcher watcher = watch(query, listener);
        if (watcher instanceof RangeWatcher admitted) {
            post(() -> {
                if (admitted.ending().isEmpty()) {
                    permissions.put(admitted, permission);
                }
            });
        }
        return new AuthorizedWatcher(watcher, permission);
    }

    /** Signals the watchers that have lost their permission, which would otherwise learn that only with their next event. */
    public void accessChanged() {
        if (!isPermissionCheckPosted.getAndSet(true)) {
            post(() -> {
                isPermissionCheckPosted.set(false);
                permissions.forEach((watcher, permission) -> permission.get().ifPresent(_ -> watcher.signal()));
            });
        }
    }

    /** Returns the limit that refuses it, if any. From here on changes are kept for the watcher; afterwards it reads the current revision. */
    private Optional<Limit> admit(WatchQuery query) {
        synchronized (lock) {
            if (closed || !limit.allows(watchers + 1L)) {
                return Optional.of(limit);
            }
            Optional<Limit> exceeded = memory.charge(WatcherMemory.sizeOf(query));
            if (exceeded.isEmpty()) {
                count(query, 1);
            }
            return exceeded;
        }
    }

    private void count(WatchQuery query, int more) {
        watchers += more;
        watchersOfPrevious += query.withPrevious() ? more : 0;
    }

    public Store.Watches load() {
        synchronized (lock) {
            return new Store.Watches(watchers, fellBehind.get(), queuedBytes.now());
        }
    }

    /** A watcher's queue was full: it continues from the history. */
    void fellBehind() {
        fellBehind.incrementAndGet();
    }

    /** Unregisters the watcher. */
    void leave(RangeWatcher watcher) {
        synchronized (lock) {
            count(watcher.query(), -1);
            memory.release(WatcherMemory.sizeOf(watcher.query()));
        }
        post(() -> remove(watcher));
    }

    /** Calls the watcher's listener, though not on this thread. */
    void signal(RangeWatcher watcher) {
        post(watcher::signal);
    }

    /** Returns the newest applied revision. The watcher is signaled once that is dispatched, unless the hub is idle. */
    long sync(RangeWatcher watcher) {
        synchronized (lock) {
            long revision = Math.max(offered, backlogMissed);
            if (running) {
                syncs.add(new Sync(revision, watcher));
            }
            return revision;
        }
    }

    @Override
    public boolean wantsPrevious() {
        synchronized (lock) {
            return watchersOfPrevious > 0;
        }
    }

    /** Changes that lack the previous values that a newly joined watcher wants count as missed. */
    @Override
    public void applied(Changes changes) {
        synchronized (lock) {
            if (closed || watchers == 0) {
                return;
            }
            Segment segment = new Segment(changes.events().orElse(List.of()), changes.revision());
            offered = segment.revision();
            boolean lacksPrevious = watchersOfPrevious > 0 && !changes.withPrevious();
            if (lacksPrevious || changes.events().isEmpty() || !backlog.offer(segment)) {
                dropBacklog(segment.revision());
            }
            wake();
        }
    }

    @Override
    public void replaced() {
        long revision = history.revision();
        synchronized (lock) {
            if (watchers > 0) {
                dropBacklog(revision);
                wake();
            }
        }
    }

    @Override
    public void close() {
        synchronized (lock) {
            closed = true;
            memory.release(Long.MAX_VALUE);
            messages.clear();
            dropBacklog(backlogMissed);
        }
    }

    private void post(Runnable message) {
        synchronized (lock) {
            if (!closed) {
                messages.add(message);
                wake();
            }
        }
    }

    private void dropBacklog(long missed) {
        while (!backlog.isEmpty()) {
            backlog.poll();
        }
        backlogMissed = Math.max(backlogMissed, missed);
    }

    private void wake() {
        if (!running) {
            running = true;
            threads.hub().execute(this::run);
        }
    }

    // On the hub's thread.

    private void run() {
        try {
            for (Runnable next = next(); next != null; next = next()) {
                next.run();
            }
        } catch (RuntimeException e) {
            LOG.error("Failed to dispatch changes to watchers; retrying in {}", PAUSE_AFTER_FAILURE, e);
            readAgain();
            threads.later(PAUSE_AFTER_FAILURE, () -> threads.hub().execute(this::run));
        }
    }

    /** Treats everything not yet dispatched as missed. Watchers drop duplicates by revision. */
    private void readAgain() {
        synchronized (lock) {
            dropBacklog(offered);
        }
    }

    private @Nullable Runnable next() {
        synchronized (lock) {
            Runnable message = messages.poll();
            if (message != null) {
                return message;
            }
            if (!syncs.isEmpty() && syncs.element().revision <= dispatched) {
                return syncs.remove().watcher::signal;
            }
            if (backlogMissed > dispatched && !closed) {
                return this::catchUp;
            }
            Segment segment = backlog.poll();
            if (segment != null) {
                return () -> dispatch(segment);
            }
            running = false;
            return null;
        }
    }

    private void join(RangeWatcher watcher) {
        if (index.isEmpty()) {
            dispatched = Math.max(dispatched, watcher.createdRevision());
        }
        EventFilter filter = EventFilter.of(watcher.query());
        index.computeIfAbsent(watcher.query().range(), () -> new HashMap<>(2))
                .computeIfAbsent(filter, WatcherGroup::new)
                .watchers()
                .add(watcher);
        watcher.joined(dispatched);
    }

    private void remove(RangeWatcher watcher) {
        permissions.remove(watcher);
        KeyRange range = watcher.query().range();
        EventFilter filter = EventFilter.of(watcher.query());
        Map<EventFilter, WatcherGroup> groups = index.get(range);
        WatcherGroup group = groups == null ? null : groups.get(filter);
        if (groups == null || group == null) {
            return;
        }
        group.watchers().remove(watcher);
        if (group.watchers().isEmpty()) {
            groups.remove(filter);
        }
        if (groups.isEmpty()) {
            index.remove(range);
        }
    }

    private void dispatch(Segment segment) {
        if (segment.revision() <= dispatched) {
            return;
        }
        List<WatcherGroup> touched = new ArrayList<>();
        for (WatchEvent event : segment.after(dispatched)) {
            index.forEachContaining(event.keyValue().key(), groups -> {
                for (WatcherGroup group : groups.values()) {
                    if (group.gather(event)) {
                        touched.add(group);
                    }
                }
            });
        }
        for (WatcherGroup group : touched) {
            Segment remote = group.segment(segment.revision());
            for (RangeWatcher watcher : group.watchers()) {
                watcher.offer(remote, dispatched);
            }
        }
        dispatched = segment.revision();
    }

    /** Reads the history after the dispatched revision, in place of the dropped backlog. */
    private void catchUp() {
        switch (history.changes(dispatched + 1, KeyRange.ALL, true, READ_AT_ONCE)) {
            case Reply.Done<Watcher.Batch>(Watcher.Batch batch, Reply.Header _) ->
                dispatch(new Segment(batch.events(), batch.revision()));
            case Reply<Watcher.Batch> _ -> leap(history.revision());
        }
    }

    /** The history up to here is compacted or too large to share: each watcher must catch up by itself. */
    private void leap(long revision) {
        index.forEach(groups -> {
            for (WatcherGroup group : groups.values()) {
                group.watchers().forEach(watcher -> watcher.fallBehind(dispatched, revision));
            }
        });
        dispatched = revision;
    }
}
