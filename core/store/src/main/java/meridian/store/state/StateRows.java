package meridian.store.state;

import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Disk;
import meridian.base.Invariant;
import meridian.store.rocks.BatchBuilder;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.Database;
import meridian.store.rocks.ManifestChecksum;
import meridian.store.rocks.Scan;
import meridian.store.rocks.StorageConfig;
import meridian.store.rocks.Stored;

/** A state as a sequence of decrypted rows. Unlike RocksDB's files, which a compaction rewrites, most of it stays the same between two backups. */
final class StateRows {
    /** The positions are stored in backups. */
    private static final List<ColumnFamily> FAMILIES = List.of(
            ColumnFamily.META,
            ColumnFamily.SESSIONS,
            ColumnFamily.ACCESS,
            ColumnFamily.LEASES,
            ColumnFamily.LATEST,
            ColumnFamily.HISTORY,
            ColumnFamily.CHANGES);

    private static final int BATCH_BYTES = 1 << 20;

    private StateRows() {}

    static void read(Stored stored, Consumer<byte[]> out) {
        Invariant.check(FAMILIES.size() == ColumnFamily.values().length, "a column family is missing from backups");

        for (int family = 0; family < FAMILIES.size(); family++) {
            try (Scan scan = stored.sweep(FAMILIES.get(family))) {
                for (; scan.isValid(); scan.next()) {
                    out.accept(new ByteWriter(1 << 7)
                            .u8(family)
                            .bytes(scan.key())
                            .bytes(scan.value())
                            .toArray());
                }
            }
        }
    }

    /** Creates the files of a snapshot in a new folder. */
    static void write(Iterator<byte[]> rows, Path folder, StorageConfig config, Disk disk) {
        disk.createFolders(folder);
        Database database = Database.open(folder, config, () -> {});
        try {
            while (rows.hasNext()) {
                BatchBuilder batch = database.batch(BATCH_BYTES);
                for (int bytes = 0; bytes < BATCH_BYTES && rows.hasNext(); ) {
                    ByteReader row = new ByteReader(rows.next());
                    batch.put(FAMILIES.get(row.u8()), row.byteArray(), row.byteArray());
                    bytes += row.position();
                }
                database.write(batch);
            }
            database.flush();
        } finally {
            database.release();
        }
        new ManifestChecksum(disk, folder).write();
    }
}
