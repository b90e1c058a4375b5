package meridian.store.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.OnDemandThread;
import meridian.store.WatchEvent;
import meridian.store.apply.State;
import meridian.store.rocks.BatchBuilder;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.Database;
import meridian.store.rocks.Rows;
import meridian.store.rocks.Scan;
import meridian.store.rocks.Stored;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Physically removes compacted versions, which were superseded at or before the compacted revision, and returns their disk space. It works
 * in the background in small steps, so that applying never waits for it; no read depends on its progress.
 */
final class HistoryCompactor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryCompactor.class);
    private static final int STEP_CHANGES = 4_000;
    private static final long PAUSE_MILLIS = 5;
    private static final long REWRITE_BYTES_MIN = 256 << 10;

    /** The files are rewritten once this fraction of them has been removed, so the cost is proportional to what was removed. */
    private static final int REWRITE_FRACTION = 4;

    private static final byte[] PROGRESS_KEY = {'w'};

    /** This row has the size of what was removed since the files were last rewritten. */
    private static final byte[] REMOVED_KEY = {'g'};

    /** One replica at a time rewrites its files, so that a thread stays free for the merges that writes wait for. */
    private static final Semaphore REWRITING = new Semaphore(1);

    private static final long REWRITE_POLL_MILLIS = 100;

    private final Database database;
    private final ExecutorService sweeper = OnDemandThread.named("store-sweeper");
    private final AtomicLong target = new AtomicLong();
    private final AtomicBoolean queued = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Optional<KeyRange> shard;
    private final Runnable renewView;

    /**
     * @param shard the range of a shard. The other keys that it has inherited are removed too
     * @param renewView replaces the newest view, which would keep an idle store's removed rows on disk
     */
    HistoryCompactor(Database database, Optional<KeyRange> shard, Runnable renewView) {
        this.renewView = renewView;
        this.database = database;
        this.shard = shard;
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
        if ((revision > 0 || shard.isPresent()) && closed.getCount() > 0 && queued.compareAndSet(false, true)) {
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
            // A space at its quota gets no later revision than that of its last delete.
            sweep(stored, Rows.changeKey(revision, 0), revision + 1, true);
            renewView.run();
            rewriteIfWorthwhile(stored);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("Compacted history stays on the disk until the next compaction", e);
        }
    }

    /** RocksDB by itself drops deleted rows only when later writes make it merge their files. */
    private void rewriteIfWorthwhile(Stored stored) throws InterruptedException {
        long removed = removedBytes(stored);
        if (removed <= Math.max(REWRITE_BYTES_MIN, database.tableBytes() / REWRITE_FRACTION)) {
            return;
        }
        while (!REWRITING.tryAcquire(REWRITE_POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            // A sweep that is queued tries again at its end.
            if (closed.getCount() == 0 || queued.get()) {
                return;
            }
        }
        try {
            database.compactFiles();
        } finally {
            REWRITING.release();
        }
        if (closed.getCount() > 0) {
            write(stored, database.batch(0), -removed);
        }
    }

    private static long removedBytes(Stored stored) {
        return stored.row(ColumnFamily.META, REMOVED_KEY)
                .map(row -> new ByteReader(row).u64())
                .orElse(0L);
    }

    private void write(Stored stored, BatchBuilder batch, long removed) {
        batch.put(
                ColumnFamily.META,
                REMOVED_KEY,
                new ByteWriter(Long.BYTES).u64(removedBytes(stored) + removed).toArray());
        database.write(batch);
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
            BatchBuilder batch = database.batch(0);
            ShardSweep next = sweep.trim(stored, batch);
            next.write(batch);
            write(stored, batch, next.freedBytes() - sweep.freedBytes());
            sweep = next;
        }
    }

    /** Returns the position to continue from. */
    private byte[] step(Stored stored, byte[] from, byte[] end, boolean retained) {
        BatchBuilder batch = database.batch(0);
        byte[] next;
        List<Superseded> superseded = new ArrayList<>();

        long deletions = 0;
        try (Scan scan = stored.sweep(ColumnFamily.CHANGES, from, end)) {
            for (int count = 0; scan.isValid() && count < STEP_CHANGES; scan.next(), count++) {
                byte[] rowKey = scan.key();
                Rows.Change change = Rows.change(rowKey, scan.value());
                if (change.hasPrevious()) {
                    superseded.add(new Superseded(
                            change.keyValue().key(), change.previousRevision(), change.previousSequence()));
                }
                // A put is kept until a later change supersedes it; a deletion has nothing to keep.
                if (change.kind() == WatchEvent.Kind.DELETE && !retained) {
                    batch.delete(ColumnFamily.CHANGES, rowKey);
                    deletions += State.sizeOf(change.keyValue().key(), Bytes.EMPTY);
                }
            }
            next = scan.isValid() ? scan.key() : end;
        }
        boolean sorted = superseded.size() == STEP_CHANGES
                && IntStream.range(1, STEP_CHANGES)
                        .allMatch(i -> superseded.get(i - 1).key.compareTo(superseded.get(i).key) < 0);
        long freed = sorted ? sizeOfSorted(stored, superseded) : sizeOf(stored, superseded);
        superseded.forEach(each -> each.delete(batch));
        if (shard.isPresent()) {
            ShardSweep.read(stored, shard.get()).freeing(freed).write(batch);
        }
        if (!retained) {
            batch.put(ColumnFamily.META, PROGRESS_KEY, next);
        }
        write(stored, batch, freed + deletions);
        return next;
    }

    private record Superseded(Bytes key, long revision, int sequence) {
        byte[] historyKey() {
            return Rows.historyKey(key, revision);
        }

        long size(byte[] historyRow) {
            return State.sizeOf(Rows.history(key, revision, historyRow).version());
        }

        void delete(BatchBuilder batch) {
            batch.delete(ColumnFamily.HISTORY, historyKey());
            batch.delete(ColumnFamily.CHANGES, Rows.changeKey(revision, sequence));
        }
    }

    /** Returns the size of those versions that have not been removed before. */
    private static long sizeOf(Stored stored, List<Superseded> versions) {
        return versions.stream()
                .mapToLong(each -> stored.row(ColumnFamily.HISTORY, each.historyKey())
                        .map(each::size)
                        .orElse(0L))
                .sum();
    }

    /** Returns the same as {@link #sizeOf} with a scan instead of lookups. The versions are in key order, as after a range deletion. */
    private static long sizeOfSorted(Stored stored, List<Superseded> versions) {
        long size = 0;
        byte[] end = Bytes.wrap(versions.getLast().historyKey()).successor().array();
        try (Scan scan = stored.sweep(ColumnFamily.HISTORY, versions.getFirst().historyKey(), end)) {
            for (Superseded each : versions) {
                byte[] key = each.historyKey();
                if (scan.isValid() && Arrays.compareUnsigned(scan.key(), key) < 0) {
                    scan.seek(key);
                }
                if (scan.isValid() && Arrays.equals(scan.key(), key)) {
                    size += each.size(scan.value());
                    scan.next();
                }
            }
        }
        return size;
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
