package meridian.store.rocks;

import meridian.base.Encryption;
import meridian.server.config.Checks;
import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** Storage and off-heap memory settings. None affects the result of a command, so nodes may differ. */
public record StorageConfig(
        long writeBufferBytes,
        long blockCacheBytes,
        long recentRowsBytes,
        int backgroundJobs,
        Encryption encryption,
        MemoryBudget heap) {
    private static final long MEGABYTE = 1L << 20;

    /** For three nodes that share a small machine. */
    public static final StorageConfig DEFAULT = Description.defaults(StorageConfig::read);

    /** Its part of the section {@code store}. */
    public static StorageConfig read(Fields fields) {
        return new StorageConfig(
                fields.value(
                        "write-buffer-bytes",
                        Kinds.BYTES,
                        "64MiB",
                        "Off-heap write buffer (memtable) size; about as much again is used during a flush."),
                fields.value("block-cache-bytes", Kinds.BYTES, "128MiB", "Off-heap block cache size."),
                fields.value(
                        "recent-rows-bytes",
                        Kinds.BYTES,
                        "80MiB",
                        "Cache of recently used keys' rows, so that overwriting a key needs no file read; about 60 bytes per 20-byte key."),
                fields.value(
                        "background-jobs",
                        Kinds.COUNT,
                        "2",
                        "Background threads that flush and merge the store's files."));
    }

    public StorageConfig {
        Checks checks = new Checks();
        atLeast(checks, "store.write-buffer-bytes", writeBufferBytes, MEGABYTE);
        atLeast(checks, "store.block-cache-bytes", blockCacheBytes, MEGABYTE);
        atLeast(checks, "store.recent-rows-bytes", recentRowsBytes, 64 << 10);
        checks.done();
    }

    /** Without encryption. */
    public StorageConfig(long writeBufferBytes, long blockCacheBytes, long recentRowsBytes, int backgroundJobs) {
        this(
                writeBufferBytes,
                blockCacheBytes,
                recentRowsBytes,
                backgroundJobs,
                Encryption.NONE,
                MemoryBudget.OF_PROCESS);
    }

    public StorageConfig with(Encryption other) {
        return new StorageConfig(writeBufferBytes, blockCacheBytes, recentRowsBytes, backgroundJobs, other, heap);
    }

    public StorageConfig with(MemoryBudget other) {
        return new StorageConfig(writeBufferBytes, blockCacheBytes, recentRowsBytes, backgroundJobs, encryption, other);
    }

    private static void atLeast(Checks checks, String name, long value, long least) {
        checks.unless(value >= least, name + " is " + value + ": it must be at least " + least);
    }
}
