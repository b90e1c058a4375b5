package meridian.store.rocks;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import meridian.base.ByteReader;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.KeyRange;
import meridian.base.ProgressMark;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** A node-local sorted map: a RocksDB with its own write-ahead log. Thread-safe until it is closed. */
public final class LocalTable implements AutoCloseable {
    private final RocksSettings settings;
    private final RocksDB rocks;
    private final Disk disk;
    private final Path folder;
    private final WriteOptions synced;
    private final Encryption encryption;

    /** Has the last sequence number, since RocksDB takes a truncated or missing log for a torn write. */
    private final ProgressMark mark;

    private ManifestChecksum seal;

    /** @throws DamagedData if it is missing or may have lost data */
    public LocalTable(Path folder, StorageConfig config, Disk disk) {
        ManifestChecksum.check(disk, folder);
        this.disk = disk;
        this.folder = folder;
        settings = new RocksSettings(config);
        encryption = config.encryption();
        rocks = open(folder, settings);
        synced = new WriteOptions().setSync(true);
        mark = new ProgressMark(disk, folder.resolve("SYNCED"));
        try {
            long expected = mark.read().map(ProgressMark.Progress::position).orElse(0L);
            if (rocks.getLatestSequenceNumber() < expected) {
                throw new DamagedData(
                        folder, "its log ends at write " + rocks.getLatestSequenceNumber() + " of " + expected);
            }
            seal = ManifestChecksum.write(disk, folder, rocks, null);
        } catch (RuntimeException e) {
            release();
            throw e;
        }
    }

    /** Creates an empty table, replacing any existing one. */
    public static void create(Path folder, StorageConfig config, Disk disk) {
        disk.delete(folder);
        disk.createFolders(folder);
        try (RocksSettings settings = new RocksSettings(config)) {
            open(folder, settings).close();
        }
    }

    private static RocksDB open(Path folder, RocksSettings settings) {
        RocksDB opened = null;
        try (Options options = new Options(settings.database(), settings.of(ColumnFamily.LATEST))) {
            // By default, corruption in the middle of the log would be mistaken for its end.
            opened = RocksDB.open(
                    options.setAtomicFlush(false)
                            .setAllowFAllocate(false)
                            .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords),
                    folder.toString());
            opened.verifyChecksum();
            return opened;
        } catch (RocksDBException e) {
            if (opened != null) {
                opened.close();
            }
            settings.close();
            throw Database.damageOr("opening", folder, e);
        }
    }

    public Optional<ByteReader> get(Bytes key) {
        try {
            return Optional.ofNullable(rocks.get(key.array()))
                    .map(value -> new ByteReader(encryption.decrypt(value, key.array())));
        } catch (RocksDBException e) {
            throw Database.failure("reading", e);
        }
    }

    /** The first ones of the range, in order. */
    public void scan(KeyRange range, int limit, BiConsumer<Bytes, ByteReader> each) {
        // Without the bound, the iterator would pass all deleted rows that follow the range.
        try (Slice end = new Slice(range.end().array());
                ReadOptions options = new ReadOptions();
                RocksIterator rows = rocks.newIterator(range.hasEnd() ? options.setIterateUpperBound(end) : options)) {
            rows.seek(range.start().array());
            for (int left = limit; left > 0 && rows.isValid() && range.contains(Bytes.wrap(rows.key())); left--) {
                each.accept(Bytes.wrap(rows.key()), new ByteReader(encryption.decrypt(rows.value(), rows.key())));
                rows.next();
            }
            rows.status();
        } catch (RocksDBException e) {
            throw Database.failure("reading", e);
        }
    }

    /**
     * Atomic, and durable when it returns.
     *
     * @param cleared are deleted first
     * @param rows an empty value deletes
     */
    public void write(List<KeyRange> cleared, Map<Bytes, Bytes> rows) {
        try (WriteBatch batch = new WriteBatch()) {
            for (KeyRange range : cleared) {
                batch.deleteRange(range.start().array(), range.end().array());
            }
            for (Map.Entry<Bytes, Bytes> row : rows.entrySet()) {
                if (row.getValue().isEmpty()) {
                    batch.delete(row.getKey().array());
                } else {
                    batch.put(
                            row.getKey().array(),
                            encryption.encrypt(
                                    row.getValue().array(), row.getKey().array()));
                }
            }
            rocks.write(synced, batch);
            synchronized (mark) {
                // A write is visible, and so counted, only after its fsync.
                mark.advance(0, rocks.getLatestSequenceNumber());
            }
        } catch (RocksDBException e) {
            throw Database.failure("writing", e);
        }
    }

    /** Flushes the log into immutable files, where corruption cannot be mistaken for a torn write. */
    public synchronized void seal() {
        try (FlushOptions options = new FlushOptions()) {
            rocks.flush(options);
            SmallFiles.merge(rocks, rocks.getDefaultColumnFamily());
            seal = ManifestChecksum.write(disk, folder, rocks, seal);
        } catch (RocksDBException e) {
            throw Database.failure("flushing", e);
        }
    }

    @Override
    public void close() {
        release();
        seal.sealSuccessor();
    }

    private void release() {
        rocks.close();
        synced.close();
        settings.close();
    }
}
