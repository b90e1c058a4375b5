package meridian.store.rocks;

import java.util.Optional;
import meridian.base.Encryption;
import meridian.server.config.Checks;
import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * Storage and off-heap memory settings. None affects the result of a command, so nodes may differ.
 *
 * @param shared the memory of the node; empty if each database that is opened with these settings has its own
 */
public record StorageConfig(
        long writeBufferBytes,
        long blockCacheBytes,
        long recentRowsBytes,
        int backgroundJobs,
        Encryption encryption,
        MemoryBudget heap,
        Optional<SharedMemory> shared) {
    private static final long MEGABYTE = 1L << 20;

    /** A split waits for the flush of a shard's write buffer, so that is kept small. */
    private static final long SPACE_BUFFER_BYTES_MAX = 32 * MEGABYTE;

    private static final long SPACE_RECENT_ROWS_BYTES = 2 * MEGABYTE;

    public static final StorageConfig DEFAULT = Description.defaults(StorageConfig::read);

    /** Its part of the section {@code store}. */
    public static StorageConfig read(Fields fields) {
        return new StorageConfig(
                fields.value(
                        "write-buffer-bytes",
                        Kinds.MEMORY,
                        "12%",
                        "Off-heap write buffers (memtables) of all spaces and shards on this node together; about as much again is used during a flush."),
                fields.value(
                        "block-cache-bytes",
                        Kinds.MEMORY,
                        "25%",
                        "Off-heap block cache that all spaces and shards on this node share."),
                fields.value(
                        "recent-rows-bytes",
                        Kinds.BYTES,
                        "80MiB",
                        "Cache of recently used keys' rows, so that overwriting a key needs no file read; about 60 bytes per 20-byte key."),
                fields.value(
                        "background-jobs",
                        Kinds.COUNT,
                        "3",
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
                MemoryBudget.OF_PROCESS,
                Optional.empty());
    }

    public StorageConfig with(Encryption other) {
        return new StorageConfig(
                writeBufferBytes, blockCacheBytes, recentRowsBytes, backgroundJobs, other, heap, shared);
    }

    public StorageConfig with(MemoryBudget other) {
        return new StorageConfig(
                writeBufferBytes, blockCacheBytes, recentRowsBytes, backgroundJobs, encryption, other, shared);
    }

    /** Returns settings with which all databases share one block cache and one budget of write buffers. */
    public StorageConfig sharing() {
        return new StorageConfig(
                writeBufferBytes,
                blockCacheBytes,
                recentRowsBytes,
                backgroundJobs,
                encryption,
                heap,
                Optional.of(memory()));
    }

    /** Returns the settings for a replica of a further space or shard, of which a node may have many. */
    public StorageConfig forSpace() {
        return new StorageConfig(
                Math.min(writeBufferBytes, SPACE_BUFFER_BYTES_MAX),
                blockCacheBytes,
                SPACE_RECENT_ROWS_BYTES,
                backgroundJobs,
                encryption,
                heap,
                shared);
    }

    /** Returns the shared memory, or a new one if there is none. */
    public SharedMemory memory() {
        return shared.orElseGet(() -> new SharedMemory(writeBufferBytes, blockCacheBytes));
    }

    private static void atLeast(Checks checks, String name, long value, long least) {
        checks.unless(value >= least, name + " is " + value + ": it must be at least " + least);
    }
}
