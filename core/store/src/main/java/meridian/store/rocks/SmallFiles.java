package meridian.store.rocks;

import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.Status;

/**
 * Merges adjacent small table files. Below level 0, RocksDB merges only files whose keys overlap. With ascending keys, such as revisions,
 * their number would grow with the number of flushes, and each takes a file descriptor.
 */
final class SmallFiles {
    private static final long SMALL_BYTES = 2 << 20;
    private static final int FILES_PER_MERGE = 8;

    private SmallFiles() {}

    /** Performs at most one merge in each level, and waits for it. */
    static void merge(RocksDB rocks, ColumnFamilyHandle family) throws RocksDBException {
        for (LevelMetaData level : rocks.getColumnFamilyMetaData(family).levels()) {
            Optional<List<String>> names = choose(level.files());
            if (level.level() > 0 && names.isPresent()) {
                merge(rocks, family, names.get(), level.level());
            }
        }
    }

    private static Optional<List<String>> choose(List<SstFileMetaData> inKeyOrder) {
        return inKeyOrder.stream()
                .gather(Gatherers.windowSliding(FILES_PER_MERGE))
                .filter(files -> files.size() == FILES_PER_MERGE
                        && files.stream().allMatch(file -> file.size() < SMALL_BYTES && !file.beingCompacted()))
                .map(files -> files.stream().map(SstFileMetaData::fileName).toList())
                .findFirst();
    }

    private static void merge(RocksDB rocks, ColumnFamilyHandle family, List<String> names, int level)
            throws RocksDBException {
        // This value selects the level's own compression.
        try (CompactionOptions options =
                new CompactionOptions().setCompression(CompressionType.DISABLE_COMPRESSION_OPTION)) {
            rocks.compactFiles(options, family, names, level, 0, null);
        } catch (RocksDBException e) {
            // These codes mean that another compaction has taken one of the files meanwhile.
            Status status = e.getStatus();
            if (status == null
                    || !List.of(Status.Code.Aborted, Status.Code.InvalidArgument)
                            .contains(status.getCode())) {
                throw e;
            }
        }
    }
}
