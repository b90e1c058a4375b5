package meridian.store.watch;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import meridian.base.KeyRange;
import meridian.server.Tasks;
import meridian.store.KeyValue;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.WatchQuery;
import meridian.store.Watcher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes all keys of a range to a listener, initially and after every change. It rereads all of them each time, so the
 * range should be small.
 */
public final class KeyRangeWatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KeyRangeWatcher.class);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
    private static final int BATCH_BYTES = 1 << 20;

    private final Store store;
    private final KeyRange range;
    private final Consumer<List<KeyValue>> listener;
    private final Semaphore news = new Semaphore(0);
    private final Thread thread;

    private KeyRangeWatcher(Store store, KeyRange range, Consumer<List<KeyValue>> listener) {
        this.store = store;
        this.range = range;
        this.listener = listener;
        this.thread = Tasks.service("watch-keys", this::run);
    }

    /** @param listener is called by one thread, and may block */
    public static KeyRangeWatcher follow(Store store, KeyRange range, Consumer<List<KeyValue>> listener) {
        KeyRangeWatcher keys = new KeyRangeWatcher(store, range, listener);
        keys.thread.start();
        return keys;
    }

    private void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                OptionalLong revision = report();
                if (revision.isEmpty()) {
                    news.tryAcquire(RETRY_PAUSE.toMillis(), TimeUnit.MILLISECONDS);
                } else {
                    awaitChange(revision.getAsLong());
                }
            }
        } catch (InterruptedException _) {
            // Interrupted by close().
        }
    }

    /** Returns the revision that the listener has seen, or empty if the keys cannot be read now. */
    private OptionalLong report() {
        try {
            Reply<Result.Read> reply =
                    store.read(RangeQuery.of(range).asSerializable()).join();
            if (reply instanceof Reply.Done<Result.Read>(Result.Read read, Reply.Header header)) {
                report(read.keyValues());
                return OptionalLong.of(header.revision());
            }
            LOG.warn("Failed to read the keys of {}: {}", range, reply);
        } catch (CompletionException e) {
            LOG.debug("Failed to read the keys of {}", range, e);
        }
        return OptionalLong.empty();
    }

    /** A listener failure must not stop the node, which would find the same keys at its next start. */
    private void report(List<KeyValue> found) {
        try {
            listener.accept(found);
        } catch (RuntimeException e) {
            LOG.error("the keys of {} have unusable content; waiting for them to change", range, e);
        }
    }

    private void awaitChange(long since) throws InterruptedException {
        WatchQuery query = new WatchQuery(range, since + 1, true, true, false);
        try (Watcher watcher = store.watch(query, _ -> news.release())) {
            while (watcher.poll(BATCH_BYTES).events().isEmpty()
                    && watcher.ending().isEmpty()) {
                news.acquire();
            }
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
