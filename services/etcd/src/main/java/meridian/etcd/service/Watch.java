package meridian.etcd.service;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import meridian.store.Store;
import meridian.store.WatchQuery;
import meridian.store.Watcher;

/** One watch of a stream. Confined to the stream's turns, except for {@link #queued}. */
final class Watch {
    final long id;
    final boolean wantsProgress;
    final boolean wantsFragments;
    final Watcher watcher;
    private final long startRevision;

    /** Whether it is in the stream's ready queue. Set by the thread that enqueues it. */
    final AtomicBoolean queued = new AtomicBoolean();

    /** Nothing was sent since the last progress notification. */
    boolean quiet;

    /** A progress notification is due once the watch has no more events. */
    boolean owesProgress;

    /** Everything up to this revision was scanned. */
    long seen;

    /** @param ready called from any thread, possibly before the constructor returns */
    public Watch(
            long id,
            boolean wantsProgress,
            boolean wantsFragments,
            Store store,
            WatchQuery query,
            Consumer<Watch> ready) {
        this.id = id;
        this.wantsProgress = wantsProgress;
        this.wantsFragments = wantsFragments;
        this.startRevision = query.startRevision();
        this.watcher = store.watch(query, _ -> ready.accept(this));
        this.seen = watcher.createdRevision();
    }

    /** A client resumes after the reported revision, and must not get events from before its start. */
    boolean mayReportProgress(long revision) {
        return revision >= startRevision - 1;
    }
}
