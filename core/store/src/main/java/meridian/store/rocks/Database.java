package meridian.store.rocks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.Invariant;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * One open RocksDB, reference-counted ({@link #hold}, {@link #release}). It closes at the last release, because native
 * code would crash under a reader whose database is closed.
 */
public final class Database {
    private final Path folder;
    private final RocksSettings tuning;
    private final RocksDB rocks;
    private final List<ColumnFamilyHandle> families;
    private final int[] familyIds;
    private final long recentRowsBytes;
    private final Encryption encryption;
    private final MemoryBudget heap;
    private final WriteOptions withoutLog = new WriteOptions().setDisableWAL(true);
    private final CompactRangeOptions compaction = new CompactRangeOptions()
            .setExclusiveManualCompaction(false)
            .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForceOptimized)
            .setCanceled(false);
    private final AtomicInteger holders = new AtomicInteger(1);
    private final Runnable whenClosed;
    private @Nullable ManifestChecksum seal;

    private Database(
            Path folder,
            StorageConfig config,
            RocksSettings tuning,
            RocksDB rocks,
            List<ColumnFamilyHandle> families,
            Runnable whenClosed) {
        this.folder = folder;
        this.tuning = tuning;
        this.rocks = rocks;
        this.families = List.copyOf(families);
        this.familyIds = families.stream().mapToInt(ColumnFamilyHandle::getID).toArray();
        this.recentRowsBytes = config.recentRowsBytes();
        this.encryption = config.encryption();
        this.heap = config.heap();
        this.whenClosed = whenClosed;
    }

    /**
     * Opens or creates a database; the caller holds it.
     *
     * @param whenClosed run once the files are no longer in use
     */
    public static Database open(Path folder, StorageConfig config, Runnable whenClosed) {
        RocksSettings tuning = new RocksSettings(config);
        List<ColumnFamilyDescriptor> descriptors = Arrays.stream(ColumnFamily.values())
                .map(family -> new ColumnFamilyDescriptor(
                        family.title().getBytes(StandardCharsets.US_ASCII), tuning.of(family)))
                .toList();
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try {
            RocksDB rocks = RocksDB.open(tuning.database(), folder.toString(), descriptors, handles);
            Database opened = new Database(folder, config, tuning, rocks, handles, whenClosed);
            tuning.memory().add(opened);
            return opened;
        } catch (RocksDBException e) {
            tuning.close();
            throw damageOr("opening", folder, e);
        }
    }

    /** Reads one row of {@link ColumnFamily#META} from a database that is not open. */
    public static Optional<byte[]> peek(Path folder, byte[] key, Encryption encryption) {
        try (DBOptions options = new DBOptions();
                ColumnFamilyOptions familyOptions = new ColumnFamilyOptions()) {
            List<ColumnFamilyHandle> handles = new ArrayList<>();
            try (RocksDB rocks = RocksDB.openReadOnly(
                    options,
                    folder.toString(),
                    List.of(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, familyOptions)),
                    handles)) {
                Optional<byte[]> row = Optional.ofNullable(rocks.get(key));
                handles.forEach(ColumnFamilyHandle::close);
                return row.map(value -> encryption.decrypt(value, key));
            }
        } catch (RocksDBException e) {
            throw failure("looking into", e);
        }
    }

    /** Returns false if it is already closed. */
    public boolean hold() {
        return holders.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    public void release() {
        int left = holders.decrementAndGet();
        Invariant.check(left >= 0, "a database was released %d times too often", -(long) left);
        if (left == 0) {
            close();
        }
    }

    private void close() {
        tuning.memory().remove(this);
        families.forEach(ColumnFamilyHandle::close);
        rocks.close();
        if (seal != null) {
            seal.sealSuccessor();
        }
        withoutLog.close();
        compaction.close();
        tuning.close();
        whenClosed.run();
    }

    public MemoryBudget heap() {
        return heap;
    }

    public Path folder() {
        return folder;
    }

    /** @param options one that reads a snapshot, or one that reads what is newest */
    Optional<byte[]> get(ColumnFamily family, ReadOptions options, byte[] key) {
        try {
            return Optional.ofNullable(rocks.get(handle(family), options, key))
                    .map(value -> family.encryption(encryption).decrypt(value, key));
        } catch (RocksDBException e) {
            throw failure("reading", e);
        }
    }

    /** @param options taken over by the scan */
    Scan scan(ColumnFamily family, ReadOptions options, byte[] from, byte[] to) {
        return new Scan(rocks, handle(family), family.encryption(encryption), options, from, to);
    }

    /** An empty row cache, for the writer. */
    RecentRows recentRows() {
        return new RecentRows(recentRowsBytes);
    }

    public BatchBuilder batch(int capacity) {
        return new BatchBuilder(familyIds, encryption, capacity);
    }

    /** Writes all rows of the batch or none. They are durable after the next {@link #flush}. */
    public void write(BatchBuilder builder) {
        try (WriteBatch batch = new WriteBatch(builder.toArray())) {
            rocks.write(withoutLog, batch);
            tuning.memory().wrote(builder.length());
        } catch (RocksDBException e) {
            throw failure("writing", e);
        }
    }

    Snapshot snapshot() {
        return rocks.getSnapshot();
    }

    public void release(Snapshot snapshot) {
        rocks.releaseSnapshot(snapshot);
        snapshot.close();
    }

    /** Flushes all memtables atomically across families. Blocks; writes continue. */
    public void flush() {
        // While an earlier flush is under way, RocksDB may return as soon as that one has ended.
        do {
            flush(true);
        } while (property("rocksdb.num-immutable-mem-table") > 0);
    }

    private void flush(boolean waits) {
        try (FlushOptions options = new FlushOptions().setWaitForFlush(waits).setAllowWriteStall(true)) {
            rocks.flush(options, families);
        } catch (RocksDBException e) {
            throw failure("flushing", e);
        }
    }

    /** Records the {@link ManifestChecksum}. Only one thread at a time may call this. */
    public void seal(Disk disk) {
        seal = ManifestChecksum.write(disk, folder, rocks, seal);
    }

    /** Merges a bounded number of {@link SmallFiles}. */
    public void mergeSmallFiles() {
        try {
            for (ColumnFamilyHandle family : families) {
                SmallFiles.merge(rocks, family);
            }
        } catch (RocksDBException e) {
            throw failure("merging", e);
        }
    }

    void startFlush() {
        flush(false);
    }

    /** Returns the size of the write buffers that are not being flushed. */
    long bufferedBytes() {
        return property("rocksdb.cur-size-active-mem-table");
    }

    /** Returns the size of the files that have the rows. */
    public long tableBytes() {
        return property("rocksdb.live-sst-files-size");
    }

    /** Links all files, as they are now, into a folder that must not exist yet. */
    public void checkpoint(Path target) {
        // The checkpoint's own flush can return too early as well.
        flush();
        try (Checkpoint checkpoint = Checkpoint.create(rocks)) {
            checkpoint.createCheckpoint(target.toString());
        } catch (RocksDBException e) {
            throw failure("taking a checkpoint", e);
        }
    }

    /** Reads every block of every file and compares it with its checksum. */
    public void verify() {
        try {
            rocks.verifyChecksum();
        } catch (RocksDBException e) {
            throw damageOr("verifying", folder, e);
        }
    }

    /** Rewrites all files without their deleted rows. */
    public void compactFiles() {
        try {
            for (ColumnFamilyHandle family : families) {
                rocks.compactRange(family, null, null, compaction);
            }
        } catch (RocksDBException e) {
            if (!compaction.canceled()) {
                throw failure("compacting", e);
            }
        }
    }

    /** Makes {@link #compactFiles} return early, from now on. */
    public void cancelCompaction() {
        compaction.setCanceled(true);
    }

    /** Sums a RocksDB property over all families. */
    public long property(String name) {
        try {
            return rocks.getAggregatedLongProperty(name);
        } catch (RocksDBException e) {
            throw failure("asking for " + name, e);
        }
    }

    private ColumnFamilyHandle handle(ColumnFamily family) {
        return families.get(BatchBuilder.place(family));
    }

    /** Returns whether a read or a write has failed because RocksDB has met a corrupt file. */
    public static boolean isDueToDamage(UncheckedIOException failure) {
        return Objects.requireNonNull(failure.getCause()).getCause() instanceof RocksDBException e && isDamage(e);
    }

    static RuntimeException damageOr(String action, Path folder, RocksDBException e) {
        return isDamage(e) ? new DamagedData(folder, String.valueOf(e.getMessage())) : failure(action, e);
    }

    /**
     * Corruption has many symptoms, depending on the damaged byte: an unknown format, a nonexistent file name. An
     * operating system error is not corruption, but a missing file is.
     */
    private static boolean isDamage(RocksDBException e) {
        Status status = e.getStatus();
        return status != null
                && switch (status.getCode()) {
                    case Corruption, NotSupported, InvalidArgument, NotFound -> true;
                    case IOError -> String.valueOf(status.getState()).contains("No such file");
                    default -> false;
                };
    }

    static UncheckedIOException failure(String action, RocksDBException e) {
        return new UncheckedIOException(new IOException(action + " the store's files failed: " + e.getMessage(), e));
    }
}
