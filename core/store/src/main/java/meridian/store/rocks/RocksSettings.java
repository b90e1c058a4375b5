package meridian.store.rocks;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ChecksumType;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.DataBlockIndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.RocksDB;

/** All RocksDB settings, each with its reason. */
final class RocksSettings implements AutoCloseable {
    static {
        RocksDB.loadLibrary();
    }

    private static final long MEGABYTE = 1L << 20;
    private static final int FORMAT_VERSION = 6;
    private static final int BLOCK_BYTES = 8 * 1024;
    private static final int POINT_BLOCK_BYTES = 4 * 1024;
    private static final double HASH_UTILIZATION = 0.75;
    private static final double BLOOM_BITS_PER_KEY = 10;
    private static final int LEVEL0_FILES = 8;
    private static final long BUFFER_BYTES_MAX = 64 * MEGABYTE;

    /** RocksDB stops looking for a deleted file's blocks in the cache when fewer than 5% of the lookups find one. */
    private static final int UNCACHE_AGGRESSIVENESS = 300;

    private final SharedMemory memory;
    private final Cache cache;
    private final BloomFilter bloom = new BloomFilter(BLOOM_BITS_PER_KEY);
    private final DBOptions database;
    private final Map<ColumnFamily, ColumnFamilyOptions> families = new EnumMap<>(ColumnFamily.class);

    RocksSettings(StorageConfig config) {
        this.memory = config.memory();
        this.cache = memory.holdCache();
        this.database = new DBOptions()
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                // One entry changes several families: a crash must not keep half of it. With RocksDB's own log off,
                // only flushing all families at the same point guarantees that.
                .setAtomicFlush(true)
                .setDbWriteBufferSize(Math.min(config.writeBufferBytes(), BUFFER_BYTES_MAX))
                .setMaxBackgroundJobs(config.backgroundJobs())
                // Each flush extends the manifest, and each snapshot copies it. RocksDB raises this limit if there are
                // many files.
                .setMaxManifestFileSize(MEGABYTE / 4)
                // One thread writes the batches, so concurrent writes would only add overhead.
                .setAllowConcurrentMemtableWrite(false)
                .setEnableWriteThreadAdaptiveYield(false)
                .setAvoidUnnecessaryBlockingIO(true)
                // Spreads the disk's work, so that the log's fsync does not wait behind a burst of ours.
                .setBytesPerSync(MEGABYTE)
                .setSkipStatsUpdateOnDbOpen(true)
                // A node has many databases, and each would reserve 4 MiB for its manifest.
                .setManifestPreallocationSize(0)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(MEGABYTE)
                .setKeepLogFileNum(2);
        for (ColumnFamily family : ColumnFamily.values()) {
            families.put(family, family(family, config));
        }
    }

    SharedMemory memory() {
        return memory;
    }

    DBOptions database() {
        return database;
    }

    ColumnFamilyOptions of(ColumnFamily family) {
        ColumnFamilyOptions options = families.get(family);
        if (options == null) {
            throw new IllegalStateException("no settings for " + family);
        }
        return options;
    }

    private ColumnFamilyOptions family(ColumnFamily family, StorageConfig config) {
        ColumnFamilyOptions options = uncachingDeletedFiles()
                .setTableFormatConfig(
                        switch (family) {
                            case LATEST -> pointTable();
                            // A compaction looks up the size of each version that it removes.
                            case HISTORY -> table().setFilterPolicy(bloom);
                            case META, CHANGES, LEASES, SESSIONS, ACCESS -> table();
                        })
                // The limit across all families applies; this one only must not be lower.
                .setWriteBufferSize(Math.min(config.writeBufferBytes(), BUFFER_BYTES_MAX))
                .setMaxWriteBufferNumber(4)
                // Levels near the top are rewritten soon: compressing them costs more than it saves.
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setBottommostCompressionType(CompressionType.LZ4_COMPRESSION)
                .setLevelCompactionDynamicLevelBytes(true)
                // Uniformly distributed keys make each merge rewrite the whole next level, so merge less often.
                .setLevel0FileNumCompactionTrigger(LEVEL0_FILES)
                .setTargetFileSizeBase(64 * MEGABYTE)
                .setMaxBytesForLevelBase(256 * MEGABYTE);
        if (family == ColumnFamily.LATEST) {
            // Every put looks up its key: Bloom filters let most memtables and files reject it immediately.
            options.setMemtablePrefixBloomSizeRatio(0.02).setMemtableWholeKeyFiltering(true);
        }
        return options;
    }

    /** By default, the blocks of deleted files stay in the cache until it is full, however little data there is. */
    private static ColumnFamilyOptions uncachingDeletedFiles() {
        // The Java API has no setter for this option.
        Properties properties = new Properties();
        properties.setProperty("uncache_aggressiveness", String.valueOf(UNCACHE_AGGRESSIVENESS));
        return Objects.requireNonNull(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(properties));
    }

    private BlockBasedTableConfig table() {
        return new BlockBasedTableConfig()
                .setFormatVersion(FORMAT_VERSION)
                // Whatever the format's version, RocksDB 11 would mark an index of evenly spread keys.
                // Meridian 1.0.0 has RocksDB 10, which takes that mark for damage.
                .setUniformCvThreshold(-1)
                .setChecksumType(ChecksumType.kXXH3)
                .setBlockSize(BLOCK_BYTES)
                .setBlockCache(cache)
                // Their memory counts against the cache and so has a bound.
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
    }

    /** For the family where every put looks up one row: small rows, so indexes and filters are small too. */
    private BlockBasedTableConfig pointTable() {
        return table().setBlockSize(POINT_BLOCK_BYTES)
                .setCacheIndexAndFilterBlocks(false)
                .setDataBlockIndexType(DataBlockIndexType.kDataBlockBinaryAndHash)
                .setDataBlockHashTableUtilRatio(HASH_UTILIZATION)
                .setFilterPolicy(bloom);
    }

    @Override
    public void close() {
        families.values().forEach(ColumnFamilyOptions::close);
        database.close();
        bloom.close();
        memory.releaseCache();
    }
}
