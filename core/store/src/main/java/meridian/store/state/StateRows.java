package meridian.store.state;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Disk;
import meridian.store.rocks.BatchBuilder;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.Database;
import meridian.store.rocks.ManifestChecksum;
import meridian.store.rocks.Scan;
import meridian.store.rocks.StorageConfig;
import meridian.store.rocks.Stored;

/** A state as a sequence of decrypted rows, from which a restore writes it again under another data key. */
final class StateRows {
    private static final List<ColumnFamily> FAMILIES = List.of(ColumnFamily.values());

    private static final int BATCH_BYTES = 1 << 20;

    private StateRows() {}

    static void read(Stored stored, Consumer<byte[]> out) {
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

    private static void writeBatch(List<byte[]> rows, Database database) {
        BatchBuilder batch = database.batch(BATCH_BYTES);
        rows.stream()
                .map(ByteReader::new)
                .forEach(row -> batch.put(FAMILIES.get(row.u8()), row.byteArray(), row.byteArray()));
        database.write(batch);
    }

    /** Creates the files of a snapshot in a new folder. */
    static void write(Consumer<Consumer<byte[]>> rows, Path folder, StorageConfig config, Disk disk) {
        disk.createFolders(folder);
        Database database = Database.open(folder, config, () -> {});
        try {
            List<byte[]> pending = new ArrayList<>();
            AtomicLong bytes = new AtomicLong();
            rows.accept(row -> {
                pending.add(row);
                if (bytes.addAndGet(row.length) >= BATCH_BYTES) {
                    writeBatch(pending, database);
                    pending.clear();
                    bytes.set(0);
                }
            });
            writeBatch(pending, database);
            database.flush();
        } finally {
            database.release();
        }
        new ManifestChecksum(disk, folder).write();
    }
}
