package meridian.cluster;

import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.server.Refusal;
import meridian.store.KeyValue;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.WatchEvent;
import meridian.store.WatchQuery;
import meridian.store.Watcher;
import org.jspecify.annotations.Nullable;

/** Feeds an in-memory copy of a {@link SystemState}: all keys once, then only the changes. */
public final class StateFollower implements AutoCloseable {
    private static final int PAGE_KEYS = 10_000;
    private static final int BATCH_BYTES = 1 << 20;

    private final Store store;
    private final Bytes prefix;
    private final Listener listener;
    private final CompletableFuture<Job> job = new CompletableFuture<>();
    private @Nullable Watcher watcher;

    /** Receives the keys and their changes. It is called by one thread at a time, always with whole transactions. */
    @FunctionalInterface
    public interface Listener {
        /**
         * @param values by key; empty for a deleted key
         * @param complete whether these are all keys: at the start, after a snapshot, and after the listener has thrown
         */
        void apply(Map<Bytes, Optional<Bytes>> values, boolean complete);
    }

    StateFollower(Store store, Bytes prefix, Jobs jobs, Listener listener) {
        this.store = store;
        this.prefix = prefix;
        this.listener = listener;
        job.complete(jobs.every("follow-state", Jobs.UNTIL_TRIGGERED, this::follow));
    }

    private void follow() throws InterruptedException, ExecutionException {
        try {
            while (watcher == null || !drain(watcher)) {
                unwatch();
                WatchQuery changes = new WatchQuery(KeyRange.prefix(prefix), load() + 1, true, true, false);
                watcher = store.watch(changes, _ -> job.thenAccept(Job::trigger));
                watcher.ending().ifPresent(error -> {
                    throw new Refusal(UNAVAILABLE, "Failed to watch the system state: " + error);
                });
            }
        } catch (RuntimeException e) {
            unwatch();
            throw e;
        }
    }

    /** Returns whether the watcher is still active. */
    private boolean drain(Watcher active) {
        for (Watcher.Batch batch = active.poll(BATCH_BYTES);
                !batch.events().isEmpty();
                batch = active.poll(BATCH_BYTES)) {
            Map<Bytes, Optional<Bytes>> values = new HashMap<>();
            batch.events()
                    .forEach(event -> values.put(
                            key(event.keyValue()),
                            event.kind() == WatchEvent.Kind.PUT
                                    ? Optional.of(event.keyValue().value())
                                    : Optional.empty()));
            listener.apply(values, false);
        }
        return active.ending().isEmpty();
    }

    /** Returns the revision that it has read. */
    private long load() throws InterruptedException, ExecutionException {
        Map<Bytes, Optional<Bytes>> values = new HashMap<>();
        RangeQuery query =
                RangeQuery.of(KeyRange.prefix(prefix)).withLimit(PAGE_KEYS).asSerializable();
        while (true) {
            Reply<Result.Read> reply = store.read(query).get();
            if (!(reply instanceof Reply.Done<Result.Read>(Result.Read page, Reply.Header header))) {
                throw new Refusal(UNAVAILABLE, "Failed to read the system state: " + reply);
            }
            page.keyValues().forEach(row -> values.put(key(row), Optional.of(row.value())));
            long revision = query.revision() == 0 ? header.revision() : query.revision();
            if (!page.more()) {
                listener.apply(values, true);
                return revision;
            }
            query = query.at(revision)
                    .over(new KeyRange(
                            page.keyValues().getLast().key().successor(),
                            query.range().end()));
        }
    }

    private Bytes key(KeyValue row) {
        return Bytes.wrap(
                Arrays.copyOfRange(row.key().array(), prefix.length(), row.key().length()));
    }

    private void unwatch() {
        if (watcher != null) {
            watcher.close();
            watcher = null;
        }
    }

    @Override
    public void close() {
        job.join().close();
        unwatch();
    }
}
