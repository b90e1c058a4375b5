package meridian.store.state;

import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Bytes;
import meridian.base.OnDemandThread;
import meridian.store.WatchEvent;
import meridian.store.rocks.BatchBuilder;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.Database;
import meridian.store.rocks.Rows;
import meridian.store.rocks.Scan;
import meridian.store.rocks.Stored;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Physically removes compacted versions, which were superseded before the compacted revision. It works in the
 * background in small steps, so that applying never waits for it; no read depends on its progress.
 */
final class HistoryCompactor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryCompactor.class);
    private static final int STEP_CHANGES = 1_000;
    private static final long PAUSE_MILLIS = 5;
    private static final byte[] PROGRESS_KEY = {'w'};

    private final Database database;
    private final ExecutorService sweeper = OnDemandThread.named("store-sweeper");
    private final AtomicLong target = new AtomicLong();
    private final AtomicBoolean queued = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);

    private HistoryCompactor(Database database) {
        this.database = database;
    }

    /** Holds the database until it is closed. */
    static HistoryCompactor start(Database database, long compacted) {
        HistoryCompactor compactor = new HistoryCompactor(database);
        if (compacted > 0) {
            compactor.sweepBefore(compacted);
        }
        return compactor;
    }

    /** Removal is complete before this revision, and may be partial at it. */
    static long progress(Stored stored) {
        return stored.row(ColumnFamily.META, PROGRESS_KEY)
                .map(Rows::changeRevision)
                .orElse(0L);
    }

    /** Allows removal of everything before the revision. */
    synchronized void sweepBefore(long revision) {
        target.accumulateAndGet(revision, Math::max);
        if (closed.getCount() > 0 && queued.compareAndSet(false, true)) {
            sweeper.execute(this::run);
        }
    }

    private void run() {
        queued.set(false);
        try (Stored stored = Stored.newest(database)) {
            byte[] from = stored.row(ColumnFamily.META, PROGRESS_KEY).orElse(new byte[0]);
            byte[] end = Rows.changeKey(target.get(), 0);
            while (Arrays.compareUnsigned(from, end) < 0 && !closed.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
                from = step(stored, from, end);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("Compacted history stays on the disk until the next compaction", e);
        }
    }

    /** Returns the position to continue from. */
    private byte[] step(Stored stored, byte[] from, byte[] end) {
        BatchBuilder batch = database.batch(64 * STEP_CHANGES);
        byte[] next = end;
        try (Scan scan = stored.scan(ColumnFamily.CHANGES, from, end)) {
            int count = 0;
            for (; scan.isValid() && count < STEP_CHANGES; scan.next(), count++) {
                sweep(batch, scan.key(), Rows.change(scan.key(), scan.value()));
            }
            next = scan.isValid() ? scan.key() : end;
        }
        batch.put(ColumnFamily.META, PROGRESS_KEY, next);
        database.write(batch);
        return next;
    }

    /**
     * A put is kept while its version is readable, until a later change supersedes it; a deletion has nothing to keep.
     */
    private static void sweep(BatchBuilder batch, byte[] rowKey, Rows.Change change) {
        if (change.hasPrevious()) {
            Bytes key = change.keyValue().key();
            batch.delete(ColumnFamily.HISTORY, Rows.historyKey(key, change.previousRevision()));
            batch.delete(ColumnFamily.CHANGES, Rows.changeKey(change.previousRevision(), change.previousSequence()));
        }
        if (change.kind() == WatchEvent.Kind.DELETE) {
            batch.delete(ColumnFamily.CHANGES, rowKey);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed.countDown();
        }
        sweeper.close();
    }
}
