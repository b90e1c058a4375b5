package meridian.store.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.store.EventFilter;
import meridian.store.Reply;
import meridian.store.StoreConfig;
import meridian.store.StoreError;
import meridian.store.WatchEvent;
import meridian.store.WatchQuery;
import meridian.store.Watcher;
import meridian.store.state.History;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A watcher: a bounded queue that the {@link WatchHub} fills, backed by the store's history.
 *
 * <p>Two revisions track its state. Everything up to {@code position} was delivered to the owner. Events up to {@code
 * missed} may have bypassed the queue; all later ones go through it. So the queue suffices exactly while {@code
 * position >= missed}: the watcher is <em>live</em>. Otherwise it reads the history after its position until it is. No
 * event is lost or duplicated at the transition: <ul> <li>A new watcher has missed everything up to its creation
 * revision and, once the hub knows it ({@link #joined}), everything that the hub dispatched before that. <li>A full
 * queue is cleared, and everything up to the rejected segment is missed. Later segments are queued again immediately,
 * so a watcher that reads history never chases a moving target. <li>Events in both the history and the queue are
 * deduplicated by revision, which is never split, because both sources return whole revisions only. </ul>
 *
 * <p>While it is live and its queue is empty, no matching event exists up to the hub's dispatched revision, provided
 * that this was read before the queue: that is the progress revision of an idle watcher.
 */
final class RangeWatcher implements Watcher {
    private static final Logger LOG = LoggerFactory.getLogger(RangeWatcher.class);

    private final WatchHub hub;
    private final History history;
    private final QueuedBytes queuedBytes;
    private final WatchQuery query;
    private final EventFilter filter;
    private final Listener listener;
    private final long createdRevision;
    private final SegmentQueue queue;
    private long position;
    private long missed;
    private long syncRevision;
    private boolean joined;
    private boolean hungry = true;
    private boolean closed;
    private @Nullable StoreError ending;

    RangeWatcher(
            WatchHub hub,
            History history,
            QueuedBytes queuedBytes,
            StoreConfig.Watches limits,
            WatchQuery query,
            Listener listener,
            long createdRevision) {
        this.hub = hub;
        this.history = history;
        this.queuedBytes = queuedBytes;
        this.query = query;
        this.filter = EventFilter.of(query);
        this.listener = listener;
        this.createdRevision = createdRevision;
        this.queue = new SegmentQueue(limits.queueEventsMax(), limits.queueBytesMax());
        this.position =
                query.startRevision() == 0 ? createdRevision : Math.min(createdRevision, query.startRevision() - 1);
        this.missed = createdRevision;
    }

    WatchQuery query() {
        return query;
    }

    // Called by the owner.

    @Override
    public Batch poll(int maxBytes) {
        while (true) {
            long dispatched = hub.dispatched();
            long from;
            synchronized (this) {
                if (isOver() || hub.isClosed()) {
                    return new Batch(List.of(), position);
                }
                if (isLive()) {
                    return takeQueued(maxBytes, dispatched);
                }
                from = Math.max(position + 1, query.startRevision());
            }
            List<WatchEvent> events = readHistory(from, maxBytes);
            if (!events.isEmpty()) {
                return new Batch(events, position());
            }
        }
    }

    @Override
    public synchronized boolean isReadyInMemory() {
        return isOver() || isLive();
    }

    @Override
    public void sync() {
        long revision = hub.sync(this);
        synchronized (this) {
            syncRevision = revision;
        }
    }

    @Override
    public synchronized boolean isSyncing() {
        return position < syncRevision && !isOver() && !hub.isClosed();
    }

    @Override
    public long createdRevision() {
        return createdRevision;
    }

    @Override
    public synchronized Optional<StoreError> ending() {
        return Optional.ofNullable(ending);
    }

    @Override
    public void close() {
        stop(null);
    }

    /** Leaves the hub; true only for the first call. */
    private boolean stop(@Nullable StoreError why) {
        synchronized (this) {
            if (isOver()) {
                return false;
            }
            closed = why == null;
            ending = why;
            emptyQueue();
        }
        hub.leave(this);
        return true;
    }

    private synchronized long position() {
        return position;
    }

    private boolean isOver() {
        return closed || ending != null;
    }

    private boolean isLive() {
        return position >= missed;
    }

    private Batch takeQueued(int maxBytes, long dispatched) {
        List<WatchEvent> taken = List.of();
        long left = maxBytes;
        for (Segment head = queue.peek(); head != null; head = queue.peek()) {
            List<WatchEvent> rest = head.after(Math.max(position, query.startRevision() - 1));
            List<WatchEvent> part = fitting(rest, left, taken.isEmpty());
            taken = concat(taken, part);
            if (part.size() < rest.size()) {
                position = part.isEmpty() ? position : part.getLast().revision();
                return new Batch(taken, position);
            }
            left -= WatchEvent.bytes(part);
            position = Math.max(position, head.revision());
            dropHead();
        }
        if (joined) {
            position = Math.max(position, dispatched);
        }
        hungry = taken.isEmpty();
        return new Batch(taken, position);
    }

    private static List<WatchEvent> fitting(List<WatchEvent> rest, long maxBytes, boolean atLeastOne) {
        List<WatchEvent> part = Segment.fitting(rest, maxBytes);
        return part.isEmpty() && atLeastOne && !rest.isEmpty() ? Segment.first(rest) : part;
    }

    /** Copies only when there is something on both sides: most batches are one shared segment. */
    private static List<WatchEvent> concat(List<WatchEvent> first, List<WatchEvent> second) {
        if (first.isEmpty() || second.isEmpty()) {
            return first.isEmpty() ? second : first;
        }
        List<WatchEvent> both = first instanceof ArrayList<WatchEvent> ? first : new ArrayList<>(first);
        both.addAll(second);
        return both;
    }

    private List<WatchEvent> readHistory(long from, int maxBytes) {
        return switch (history.changes(from, query.range(), query.withPrevious(), maxBytes)) {
            case Reply.Done<Batch>(Batch batch, Reply.Header _) -> {
                lookedTo(batch.revision());
                yield filter.apply(batch.events());
            }
            case Reply.Refused<Batch>(StoreError error) -> {
                if (stop(error)) {
                    hub.signal(this);
                }
                yield List.of();
            }
            case Reply<Batch> other -> throw new IllegalStateException("a history that answers " + other);
        };
    }

    private synchronized void lookedTo(long revision) {
        position = Math.max(position, revision);
    }

    // Called by the hub, on its thread.

    /** From now on every matching segment after {@code dispatched} will be offered. */
    void joined(long dispatched) {
        boolean wake;
        synchronized (this) {
            joined = true;
            miss(dispatched);
            wake = !isLive() && wakes();
        }
        signal(wake);
    }

    /** @param dispatched the revision before the segment: all matching events up to it were offered */
    void offer(Segment segment, long dispatched) {
        boolean wake;
        synchronized (this) {
            if (isOver() || segment.revision() < query.startRevision()) {
                return;
            }
            advanceIfIdle(dispatched);
            enqueue(segment);
            wake = wakes();
        }
        signal(wake);
    }

    /** An idle watcher is not told of the revisions without events for it, and must not read them from the history later. */
    private void advanceIfIdle(long dispatched) {
        if (isLive() && queue.isEmpty()) {
            position = Math.max(position, dispatched);
        }
    }

    /** Nothing after {@code dispatched} and up to the revision will be offered. */
    void fallBehind(long dispatched, long revision) {
        boolean wake;
        synchronized (this) {
            advanceIfIdle(dispatched);
            emptyQueue();
            miss(revision);
            wake = wakes();
        }
        signal(wake);
    }

    /** A failing listener must not block other watchers' events. */
    void signal() {
        try {
            listener.ready(this);
        } catch (RuntimeException e) {
            LOG.error("The listener of a watcher of {} failed", query.range(), e);
        }
    }

    private void enqueue(Segment segment) {
        boolean hasCapacity = queue.isEmpty() || !queuedBytes.isFull();
        if (hasCapacity && queue.offer(segment)) {
            queuedBytes.hold(segment);
        } else {
            hub.fellBehind();
            emptyQueue();
            miss(segment.revision());
        }
    }

    /** Revisions before the start revision need not be scanned. */
    private void miss(long revision) {
        missed = Math.max(missed, revision);
        if (missed < query.startRevision()) {
            position = Math.max(position, missed);
        }
    }

    private boolean wakes() {
        boolean wake = hungry && !isOver();
        hungry = false;
        return wake;
    }

    private void signal(boolean wake) {
        if (wake) {
            signal();
        }
    }

    private void emptyQueue() {
        while (!queue.isEmpty()) {
            dropHead();
        }
    }

    private void dropHead() {
        Segment head = queue.poll();
        if (head != null) {
            queuedBytes.release(head);
        }
    }
}
