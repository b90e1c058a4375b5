package meridian.files.maintenance;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import meridian.cluster.Job;
import meridian.cluster.Jobs;
import meridian.files.meta.Tables;
import meridian.raft.Replicator;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.WatchQuery;
import meridian.store.Watcher;
import org.jspecify.annotations.Nullable;

/** The leader's job for event notifications: it sends batches while there are events, and then watches for the next one. */
public final class Notifier implements AutoCloseable {
    private static final Duration BATCH_INTERVAL = Duration.ofMillis(250);

    private final Supplier<Store> metadata;
    private final Runnable send;
    private final CompletableFuture<Job> job = new CompletableFuture<>();
    private @Nullable Store watched;
    private @Nullable Watcher watcher;

    public Notifier(Supplier<Store> metadata, Runnable send) {
        this.metadata = metadata;
        this.send = send;
    }

    public void start(Jobs jobs, Supplier<Replicator.Status> group) {
        job.complete(jobs.onLeader("notifications", BATCH_INTERVAL, group, _ -> run()));
    }

    /** Call when the metadata space has been opened again. */
    public void trigger() {
        job.thenAccept(Job::trigger);
    }

    private void run() throws InterruptedException, ExecutionException {
        Store store = metadata.get();
        if (!isIdle(store)) {
            if (store.read(RangeQuery.of(Tables.EVENTS).withLimit(1)).get()
                            instanceof Reply.Done<Result.Read>(Result.Read events, Reply.Header header)
                    && events.keyValues().isEmpty()) {
                watched = store;
                watcher = store.watch(
                        new WatchQuery(Tables.EVENTS, header.revision() + 1, true, false, false), _ -> trigger());
            } else {
                send.run();
            }
        }
        job.join().setInterval(isIdle(store) ? Jobs.UNTIL_TRIGGERED : BATCH_INTERVAL);
    }

    /** Whether the watcher is active and has seen no event. Otherwise it is closed. */
    private boolean isIdle(Store store) {
        if (watcher != null
                && store.equals(watched)
                && watcher.poll(1).events().isEmpty()
                && watcher.ending().isEmpty()) {
            return true;
        }
        close();
        return false;
    }

    @Override
    public void close() {
        if (watcher != null) {
            watcher.close();
            watcher = null;
        }
    }
}
