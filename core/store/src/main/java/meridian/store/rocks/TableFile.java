package meridian.store.rocks;

import java.nio.file.Path;
import java.util.HexFormat;
import meridian.base.Disk;
import meridian.base.Hashes;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** RocksDB's table files, which never change once they are written. */
public final class TableFile {
    /** The end of a table has its properties, with the random ID of the session that wrote it and its number in that session. */
    private static final int TAIL_BYTES = 8 << 10;

    private TableFile() {}

    public static boolean isOne(Path file) {
        return file.toString().endsWith(".sst");
    }

    /** Returns a text that only copies of this file share, under any name. It reads only the end of the file. */
    public static String identity(Path file, Disk disk) {
        long size = disk.size(file);
        byte[] tail = disk.read(file, Math.max(0, size - TAIL_BYTES), TAIL_BYTES);
        return "table/" + size + "/" + HexFormat.of().formatHex(Hashes.sha256().digest(tail));
    }

    /** Compares each block with its checksum, and throws {@link DamagedData} if one differs. */
    public static void verify(Path file) {
        try (Options options = new Options();
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(file.toString());
            reader.verifyChecksum();
        } catch (RocksDBException e) {
            throw Database.damageOr("verifying", file, e);
        }
    }
}
