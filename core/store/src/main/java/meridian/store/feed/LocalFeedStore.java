package meridian.store.feed;

import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.server.Refusal;
import meridian.store.Comparison;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.RangeQuery.SortOrder;
import meridian.store.RangeQuery.SortTarget;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.StoreError;
import meridian.store.Transaction;
import meridian.store.WatchEvent;
import meridian.store.WatchQuery;
import meridian.store.Watcher;
import org.jspecify.annotations.Nullable;

/** The node's side of the feeds of one space. It is stateless, so the child process may exit at any time. */
public record LocalFeedStore(Store store) implements FeedStore {
    private static final int PAGE_BYTES = 1 << 20;
    private static final int KEY_BYTES_MAX = 4 << 10;
    private static final int PAGE_KEYS = 1000;
    private static final Duration WATCH_TIMEOUT = Duration.ofSeconds(10);

    @Override
    public Page read(Query query) throws InterruptedException, ExecutionException {
        return switch (query.kind()) {
            case BY_KEY -> readByKey(query.range(), query.revision());
            case BY_REVISION -> readByRevision(query.range());
            case IN_REVISION -> readInRevision(query.range(), query.revision());
            case WATCH_PUTS -> watch(query.range(), query.revision(), false);
            case WATCH_ALL -> watch(query.range(), query.revision(), true);
        };
    }

    private Page readByKey(KeyRange range, long revision) throws InterruptedException, ExecutionException {
        Reply.Done<Result.Read> keys = done(store.read(keys(range, revision, PAGE_KEYS, SortTarget.KEY, 0)));
        long at = revision == 0 ? keys.header().revision() : revision;
        List<Change> changes = withValues(keys.value().keyValues(), at, false);
        return new Page(changes, at, changes.size() < keys.value().count());
    }

    private Page readByRevision(KeyRange range) throws InterruptedException, ExecutionException {
        Reply.Done<Result.Read> first = done(store.read(keys(range, 0, PAGE_KEYS, SortTarget.MOD_REVISION, 0)));
        long at = first.header().revision();
        List<KeyValue> keys = first.value().keyValues();
        if (first.value().more()) {
            // The limit may have cut the last revision.
            keys = local(
                    keys(range, at, 0, SortTarget.MOD_REVISION, keys.getLast().modRevision()));
        }
        List<Change> changes = withValues(keys, at, true);
        boolean more = changes.size() < first.value().count();
        return new Page(changes, more ? changes.getLast().revision() : at, more);
    }

    private static RangeQuery keys(KeyRange range, long revision, long limit, SortTarget order, long modRevisionMax) {
        return new RangeQuery(
                range,
                revision,
                limit,
                order,
                SortOrder.NONE,
                true,
                false,
                new RangeQuery.Bounds(0, modRevisionMax, 0, 0),
                false);
    }

    /** One by one, because a page of large values would not fit into the node's memory. */
    private List<Change> withValues(List<KeyValue> keys, long revision, boolean wholeRevisions)
            throws InterruptedException, ExecutionException {
        List<Change> changes = new ArrayList<>();
        long bytes = 0;
        for (KeyValue key : keys) {
            if (bytes >= PAGE_BYTES
                    && !(wholeRevisions
                            && key.modRevision() == changes.getLast().revision())) {
                break;
            }
            Bytes value = local(RangeQuery.of(KeyRange.single(key.key())).at(revision))
                    .getFirst()
                    .value();
            changes.add(new Change(key.key(), value, key.modRevision()));
            bytes += key.key().length() + value.length();
        }
        return changes;
    }

    private Page watch(KeyRange range, long revision, boolean withDeletes) throws InterruptedException {
        Polled polled = poll(new WatchQuery(range, revision + 1, true, withDeletes, false), false);
        return switch (polled.ending) {
            case null ->
                new Page(
                        polled.batch.events().stream()
                                .map(LocalFeedStore::change)
                                .toList(),
                        Math.max(revision, polled.batch.revision()),
                        false);
            case StoreError.TooManyEvents(long large, var _)
            when withDeletes -> new Page(List.of(), large - 1, false, true);
            case StoreError.Compacted _, StoreError.TooManyEvents _ -> new Page(List.of(), revision, true);
            default -> throw new Refusal(UNAVAILABLE, "The watch has ended: " + polled.ending);
        };
    }

    /** Narrows the range until its events fit into one watch. */
    private Page readInRevision(KeyRange range, long revision) throws InterruptedException {
        KeyRange part = range;
        Polled polled = poll(new WatchQuery(part, revision, true, true, false), true);
        while (polled.ending instanceof StoreError.TooManyEvents(long large, Bytes middle) && large == revision) {
            part = new KeyRange(part.start(), middle);
            polled = poll(new WatchQuery(part, revision, true, true, false), true);
        }
        if (polled.batch.revision() < revision) {
            throw new Refusal(UNAVAILABLE, "Revision " + revision + " cannot be read: " + polled.ending);
        }
        List<Change> changes = polled.batch.events().stream()
                .filter(event -> event.revision() == revision)
                .map(LocalFeedStore::change)
                .sorted(Comparator.comparing(Change::key))
                .toList();
        return new Page(changes, revision, !part.equals(range));
    }

    /** @param ending why the watcher has ended, if it had no events */
    private record Polled(Watcher.Batch batch, @Nullable StoreError ending) {}

    /** @param onlyStart whether to return when the start revision turns out to have no events, instead of waiting for later ones */
    private Polled poll(WatchQuery query, boolean onlyStart) throws InterruptedException {
        Semaphore ready = new Semaphore(0);
        try (Watcher watcher = store.watch(query, _ -> ready.release())) {
            if (onlyStart) {
                watcher.sync();
            }
            Watcher.Batch batch = watcher.poll(PAGE_BYTES);
            boolean signalled = true;
            while (signalled
                    && batch.events().isEmpty()
                    && watcher.ending().isEmpty()
                    && !(onlyStart && batch.revision() >= query.startRevision())) {
                signalled = ready.tryAcquire(WATCH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                batch = watcher.poll(PAGE_BYTES);
            }
            return new Polled(batch, batch.events().isEmpty() ? watcher.ending().orElse(null) : null);
        }
    }

    private static Change change(WatchEvent event) {
        return new Change(
                event.keyValue().key(),
                event.kind() == WatchEvent.Kind.DELETE ? null : event.keyValue().value(),
                event.revision());
    }

    @Override
    public void delete(Deletion deletion) throws InterruptedException, ExecutionException {
        for (var reply : deletion.keys().stream()
                .map(key -> store.transact(deletion(key)))
                .toList()) {
            done(reply);
        }
    }

    /**
     * The transaction contains its key four times, so a long key is deleted by its prefix. That happens only if all keys with the
     * prefix have been sent, at the latest with the last of them.
     */
    private static Transaction deletion(Change change) {
        KeyRange key = change.key().length() <= KEY_BYTES_MAX
                ? KeyRange.single(change.key())
                : KeyRange.prefix(Bytes.wrap(Arrays.copyOf(change.key().array(), KEY_BYTES_MAX)));
        Comparison sent = new Comparison(
                key, Comparison.Target.MOD_REVISION, Comparison.Relation.LESS, change.revision() + 1, Bytes.EMPTY);
        return new Transaction(List.of(sent), List.of(new Operation.Delete(key, false)), List.of());
    }

    private List<KeyValue> local(RangeQuery query) throws InterruptedException, ExecutionException {
        return done(store.read(query.asSerializable())).value().keyValues();
    }

    private static <T> Reply.Done<T> done(CompletableFuture<Reply<T>> request)
            throws InterruptedException, ExecutionException {
        Reply<T> reply = request.get();
        if (reply instanceof Reply.Done<T> done) {
            return done;
        }
        throw new Refusal(UNAVAILABLE, "A request to the store failed: " + reply);
    }
}
