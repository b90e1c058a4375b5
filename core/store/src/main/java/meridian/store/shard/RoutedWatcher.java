package meridian.store.shard;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import meridian.access.Caller;
import meridian.base.Backoff;
import meridian.base.KeyRange;
import meridian.store.EventFilter;
import meridian.store.Freshness;
import meridian.store.Reply;
import meridian.store.StoreError;
import meridian.store.StoreError.TooManyEvents;
import meridian.store.WatchEvent;
import meridian.store.WatchQuery;
import meridian.store.Watcher;
import meridian.store.watch.RefusedWatcher;
import org.jspecify.annotations.Nullable;

/**
 * Merges the changes of several groups by revision. Each has a cursor, which polls any replica up to its closed timestamp. Events are
 * delivered up to the smallest cursor, and a shard that is behind a waiting event is raised to it.
 */
final class RoutedWatcher implements Watcher {
    private static final int BUFFER_BYTES = 1 << 20;
    /** The heap that the objects of an event take, beyond {@link WatchEvent#bytes}. */
    private static final int EVENT_OVERHEAD_BYTES = 136;

    private static final Duration SLOW = Duration.ofSeconds(1);
    private static final Duration RETRY_MAX = Duration.ofMillis(500);

    private final Router router;
    private final Layout.Keyspace space;
    private final Caller caller;
    private final WatchQuery query;
    private final Watcher.Listener listener;
    private final int shards;

    /** In key order. Empty before the start revision is known, and after an eviction or the end. */
    private final List<Cursor> cursors = new ArrayList<>();

    private long created;
    private long delivered;

    /** All cursors are to reach it. */
    private long wanted;

    private long syncRevision;
    private long polledAt;
    private boolean snapshotting;
    private boolean closed;
    private Optional<StoreError> ending = Optional.empty();

    /** The first revision that is known to have too many events. The watcher delivers all earlier ones, and then ends. */
    private @Nullable TooManyEvents overflow;

    private static final class Cursor {
        private final Router.Piece piece;
        private final Deque<WatchEvent> events = new ArrayDeque<>();
        private long upTo;
        private long groupRevision;
        private boolean polling;
        private int failures;

        Cursor(Router.Piece piece, long upTo) {
            this.piece = piece;
            this.upTo = upTo;
        }
    }

    RoutedWatcher(Router router, Layout.Keyspace space, Caller caller, WatchQuery query, Watcher.Listener listener) {
        this.router = router;
        this.space = space;
        this.caller = caller;
        this.query = query;
        this.listener = listener;
        this.shards = router.route(space, query.range()).size();
    }

    /** @param revision a recent one of the space */
    Watcher start(long revision) {
        Optional<StoreError> refusal = router.watches.add(this, query, shards);
        if (refusal.isPresent()) {
            return new RefusedWatcher(refusal.get(), revision);
        }
        if (query.startRevision() == 0) {
            sync();
        } else {
            update(() -> begin(Math.max(1, revision), Math.max(1, query.startRevision()) - 1));
        }
        return this;
    }

    private void begin(long createdAt, long after) {
        created = createdAt;
        delivered = after;
        restart();
    }

    private void restart() {
        dropCursors();
        cursors.addAll(cursors(query.range(), delivered));
    }

    private List<Cursor> cursors(KeyRange range, long upTo) {
        return router.route(space, range).stream()
                .map(piece -> new Cursor(piece, upTo))
                .toList();
    }

    private void dropCursors() {
        cursors.forEach(cursor -> router.watches.buffered(-size(cursor.events)));
        cursors.clear();
    }

    @Override
    public void sync() {
        synchronized (this) {
            if (isSyncing()) {
                return;
            }
            snapshotting = true;
        }
        snapshot();
    }

    private void snapshot() {
        Call call = new Call(router, caller);
        call.retry(() -> call.snapshot(router.route(space, query.range())))
                .thenAccept(reply -> update(() -> {
                    if (reply instanceof Reply.Done<Long>(Long revision, var _)) {
                        snapshotting = false;
                        syncRevision = revision;
                        if (created == 0) {
                            begin(revision, revision);
                        } else if (cursors.size() == 1 && cursors.getFirst().polling && complete() < revision) {
                            // The poll of a single cursor waits for events only.
                            reroute(cursors.getFirst());
                        }
                    } else if (!endIfRefused(reply)) {
                        router.threads.later(RETRY_MAX, this::snapshot);
                    }
                }));
    }

    private boolean endIfRefused(Reply<?> reply) {
        if (reply instanceof Reply.Refused<?>(StoreError error) && !(error instanceof StoreError.Transient)) {
            ending = Optional.of(error);
            close();
        }
        return closed;
    }

    /** Changes the state under the lock; then sends requests and notifies the owner without it. */
    private void update(Runnable change) {
        boolean ready;
        synchronized (this) {
            if (closed) {
                return;
            }
            boolean wasSyncing = isSyncing();
            change.run();
            ready = cursors.isEmpty()
                    || wasSyncing != isSyncing()
                    || next(complete()).isPresent()
                    || complete() == lastRevision();
        }
        dueRequests().forEach(Runnable::run);
        if (ready) {
            listener.ready(this);
        }
    }

    private synchronized List<Runnable> dueRequests() {
        List<Runnable> requests = new ArrayList<>();
        for (Cursor cursor : cursors) {
            GroupClient group = cursor.piece.group();
            if (!cursor.polling && cursor.events.isEmpty() && cursor.upTo < lastRevision()) {
                cursor.polling = true;
                long until = cursors.size() > 1 || cursor.upTo < syncRevision ? cursor.upTo + 1 : Long.MAX_VALUE;
                var poll = new Query.Changes(
                        cursor.piece.range(),
                        cursor.upTo + 1,
                        query.withPrevious(),
                        BUFFER_BYTES / cursors.size(),
                        until);
                // A replica that lags might not know the caller's permission yet.
                Freshness freshness =
                        cursor.groupRevision == 0 && !Caller.nameOf(caller).isEmpty()
                                ? Freshness.LINEARIZABLE
                                : Freshness.ANY;
                requests.add(() -> group.query(caller, freshness, poll).thenAccept(reply -> received(cursor, reply)));
            }
            if (cursors.size() > 1 && cursor.groupRevision < wanted) {
                long revision = wanted;
                requests.add(() -> group.tick(revision));
            }
        }
        return requests;
    }

    private void received(Cursor cursor, Reply<Batch> reply) {
        boolean hasRoom = router.watches.hasRoom();
        update(() -> {
            if (!cursors.contains(cursor)) {
                return;
            }
            if (reply instanceof Reply.Done<Batch>(Batch batch, Reply.Header header)
                    && (hasRoom || batch.events().isEmpty())) {
                advance(cursor, batch, header.revision());
            } else if (reply instanceof Reply.Refused<Batch>(TooManyEvents error)) {
                cursor.upTo = error.revision() - 1;
                stopBefore(error);
            } else if (!endIfRefused(reply)) {
                Duration pause =
                        new Backoff(Duration.ofMillis(10), RETRY_MAX, router.randomness).pause(cursor.failures + 1);
                router.threads.later(pause, () -> update(() -> reroute(cursor)));
            }
        });
    }

    private void advance(Cursor cursor, Batch batch, long groupRevision) {
        List<WatchEvent> events = EventFilter.of(query).apply(batch.events()).stream()
                .filter(event -> event.revision() <= lastRevision())
                .toList();
        router.watches.buffered(size(events));
        cursor.events.addAll(events);
        if (!events.isEmpty()) {
            wanted = Math.max(wanted, events.getLast().revision());
        } else if (batch.revision() <= cursor.upTo) {
            // An idle shard follows the others now and then, so that a client does not resume at a revision that they
            // have compacted.
            cursors.forEach(other -> wanted = Math.max(wanted, other.groupRevision));
        }
        cursor.upTo = Math.max(cursor.upTo, batch.revision());
        cursor.groupRevision = groupRevision;
        cursor.polling = false;
        cursor.failures = 0;
        if (WatchEvent.bytes(events) > BUFFER_BYTES / cursors.size()) {
            limitAcrossShards(events.getLast().revision());
        }
    }

    /** Each shard limits its own events of a revision, but those of all shards are delivered together. */
    private void limitAcrossShards(long revision) {
        List<WatchEvent> events = cursors.stream()
                .flatMap(cursor -> cursor.events.stream())
                .filter(event -> event.revision() == revision)
                .toList();
        if (WatchEvent.bytes(events) > TooManyEvents.BYTES_MAX) {
            stopBefore(TooManyEvents.of(events));
        }
    }

    private void stopBefore(TooManyEvents error) {
        if (error.revision() > lastRevision()) {
            return;
        }
        overflow = error;
        wanted = Math.max(wanted, lastRevision());
        for (Cursor cursor : cursors) {
            while (!cursor.events.isEmpty() && cursor.events.getLast().revision() > lastRevision()) {
                router.watches.buffered(-size(List.of(cursor.events.removeLast())));
            }
        }
    }

    /** Returns the last revision that the watcher can deliver. */
    private long lastRevision() {
        return overflow == null ? Long.MAX_VALUE : overflow.revision() - 1;
    }

    /** The children of a split have their parent's history. */
    private void reroute(Cursor failed) {
        int place = cursors.indexOf(failed);
        if (place >= 0) {
            List<Cursor> next = cursors(failed.piece.range(), failed.upTo);
            next.forEach(cursor -> cursor.failures = failed.failures + 1);
            cursors.remove(place);
            cursors.addAll(place, next);
        }
    }

    private long complete() {
        return Math.min(
                lastRevision(),
                cursors.stream().mapToLong(cursor -> cursor.upTo).min().orElse(delivered));
    }

    /** The cursor with the oldest event up to the revision. */
    private Optional<Cursor> next(long upTo) {
        return cursors.stream()
                .filter(cursor ->
                        !cursor.events.isEmpty() && cursor.events.element().revision() <= upTo)
                .min(Comparator.comparingLong(cursor -> cursor.events.element().revision()));
    }

    @Override
    public Batch poll(int maxBytes) {
        Batch batch = take(maxBytes);
        dueRequests().forEach(Runnable::run);
        return batch;
    }

    private synchronized Batch take(int maxBytes) {
        polledAt = router.ticker.nanos();
        if (cursors.isEmpty() && created != 0 && !closed) {
            restart();
        }
        List<WatchEvent> events = new ArrayList<>();
        long bytes = 0;
        delivered = complete();
        for (Optional<Cursor> cursor = next(delivered); cursor.isPresent(); cursor = next(delivered)) {
            WatchEvent event = cursor.get().events.remove();
            events.add(event);
            bytes += size(List.of(event));
            if (bytes >= maxBytes) {
                delivered = event.revision();
            }
        }
        router.watches.buffered(-bytes);
        if (events.isEmpty() && delivered == lastRevision() && !closed) {
            ending = Optional.ofNullable(overflow);
            close();
        }
        if (space.sharded()) {
            // The same before and after a split.
            events.sort(Comparator.comparingLong(WatchEvent::revision)
                    .thenComparing(event -> event.keyValue().key()));
        }
        return new Batch(events, Math.min(delivered, Math.max(created, router.seen())));
    }

    private static long size(Collection<WatchEvent> events) {
        long bytes = 0;
        for (WatchEvent event : events) {
            bytes += EVENT_OVERHEAD_BYTES + event.bytes();
        }
        return bytes;
    }

    void evictIfSlow() {
        synchronized (this) {
            if (next(Long.MAX_VALUE).isEmpty() || router.ticker.since(polledAt).compareTo(SLOW) < 0) {
                return;
            }
            dropCursors();
        }
        listener.ready(this);
    }

    @Override
    public synchronized boolean isSyncing() {
        return !closed && (snapshotting || complete() < syncRevision);
    }

    @Override
    public boolean isReadyInMemory() {
        return true;
    }

    @Override
    public synchronized long createdRevision() {
        return created;
    }

    @Override
    public synchronized Optional<StoreError> ending() {
        return ending;
    }

    @Override
    public synchronized void close() {
        closed = true;
        dropCursors();
        router.watches.remove(this, query, shards);
    }
}
