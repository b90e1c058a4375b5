package meridian.store.state;

import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Bytes;
import meridian.base.KeyRange;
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
    private static final long REWRITE_BYTES_MIN = 256 << 10;
    private static final byte[] PROGRESS_KEY = {'w'};

    private final Database database;
    private final ExecutorService sweeper = OnDemandThread.named("store-sweeper");
    private final AtomicLong target = new AtomicLong();
    private final AtomicBoolean queued = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);

    private final Optional<KeyRange> shard;

    private final Runnable renewView;

    private HistoryCompactor(Database database, Optional<KeyRange> shard, Runnable renewView) {
        this.renewView = renewView;
        this.database = database;
        this.shard = shard;
    }

    /**
     * Holds the database until it is closed.
     *
     * @param shard the range of a shard. The other keys that it has inherited are removed too
     * @param renewView replaces the newest view, which would keep an idle shard's removed rows on disk
     */
    static HistoryCompactor start(Database database, long compacted, Optional<KeyRange> shard, Runnable renewView) {
        HistoryCompactor compactor = new HistoryCompactor(database, shard, renewView);
        if (compacted > 0 || shard.isPresent()) {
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
            if (shard.isPresent()) {
                trim(stored, ShardSweep.read(stored, shard.get()));
            }
            long revision = target.get();
            sweep(stored, stored.row(ColumnFamily.META, PROGRESS_KEY).orElse(new byte[0]), revision, false);
            if (shard.isPresent()) {
                // A space at its quota gets no later revision than that of its last delete.
                sweep(stored, Rows.changeKey(revision, 0), revision + 1, true);
                renewView.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("Compacted history stays on the disk until the next compaction", e);
        }
    }

    /** @param retained whether watches may still read these changes, so that only the versions that they supersede are removed */
    private void sweep(Stored stored, byte[] start, long before, boolean retained) throws InterruptedException {
        byte[] from = start;
        byte[] end = Rows.changeKey(before, 0);
        while (Arrays.compareUnsigned(from, end) < 0 && !closed.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
            from = step(stored, from, end, retained);
        }
    }

    private void trim(Stored stored, ShardSweep start) throws InterruptedException {
        ShardSweep sweep = start;
        while (!sweep.next().isEmpty() && !closed.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
            BatchBuilder batch = database.batch(64 * STEP_CHANGES);
            sweep = sweep.trim(stored, batch, STEP_CHANGES);
            sweep.write(batch);
            database.write(batch);
        }
        if (sweep.freedBytes() - start.freedBytes() > REWRITE_BYTES_MIN) {
            renewView.run();
            database.compactFiles();
        }
    }

    /** Returns the position to continue from. */
    private byte[] step(Stored stored, byte[] from, byte[] end, boolean retained) {
        BatchBuilder batch = database.batch(64 * STEP_CHANGES);
        byte[] next = end;
        long freed = 0;
        try (Scan scan = stored.scan(ColumnFamily.CHANGES, from, end)) {
            int count = 0;
            for (; scan.isValid() && count < STEP_CHANGES; scan.next(), count++) {
                Rows.Change change = Rows.change(scan.key(), scan.value());
                removePrevious(batch, change);
                // A put is kept until a later change supersedes it; a deletion has nothing to keep.
                if (change.kind() == WatchEvent.Kind.DELETE && !retained) {
                    batch.delete(ColumnFamily.CHANGES, scan.key());
                }
                if (shard.isPresent() && change.hasPrevious()) {
                    freed += stored.findChange(change.previousRevision(), change.previousSequence())
                            .map(ShardSweep::sizeOf)
                            .orElse(0L);
                }
            }
            next = scan.isValid() ? scan.key() : end;
        }
        if (shard.isPresent()) {
            ShardSweep.read(stored, shard.get()).freeing(freed).write(batch);
        }
        if (!retained) {
            batch.put(ColumnFamily.META, PROGRESS_KEY, next);
        }
        database.write(batch);
        return next;
    }

    private static void removePrevious(BatchBuilder batch, Rows.Change change) {
        if (change.hasPrevious()) {
            Bytes key = change.keyValue().key();
            batch.delete(ColumnFamily.HISTORY, Rows.historyKey(key, change.previousRevision()));
            batch.delete(ColumnFamily.CHANGES, Rows.changeKey(change.previousRevision(), change.previousSequence()));
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed.countDown();
        }
        database.cancelCompaction();
        sweeper.close();
    }
}
