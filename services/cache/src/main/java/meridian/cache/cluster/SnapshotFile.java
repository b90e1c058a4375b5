package meridian.cache.cluster;

import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.cache.data.Keyspace;
import meridian.cache.data.ValueCodec;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Database;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Snapshot of a shard, from a clean stop to the next start: blocks with lengths and checksums. The first has the
 * timestamp, the last is empty. It is read only once, so that no later crash restores stale values.
 */
record SnapshotFile(Disk disk, Encryption encryption, Path file) {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFile.class);
    private static final int BLOCK = 1 << 20;
    private static final int HEADER = 2 * Integer.BYTES;

    void save(Cache cache) {
        try {
            disk.createFolders(Objects.requireNonNull(file.getParent()));
            try (Disk.Appender out = disk.create(file)) {
                disk.hide(file);
                write(new ByteWriter(Long.BYTES).u64(cache.now()), out);
                cache.databases().forEach(database -> save(database, out));
                write(new ByteWriter(0), out);
                out.force();
            }
        } catch (UncheckedIOException e) {
            LOG.warn("the cache will start cold: {}", e.getMessage());
        }
    }

    private void save(Database database, Disk.Appender out) {
        Keyspace keys = database.keys();
        long cursor = 0;
        do {
            ByteWriter block = new ByteWriter(HEADER).varint(database.number());
            do {
                cursor = keys.scan(
                        cursor,
                        1,
                        address -> block.bytes(keys.key(address))
                                .bytes(ValueCodec.write(keys, address))
                                .varint(keys.end(address)));
            } while (cursor != 0 && block.length() < BLOCK);
            write(block, out);
        } while (cursor != 0);
    }

    private void write(ByteWriter block, Disk.Appender out) {
        byte[] bytes = encryption.encrypt(block.toArray());
        out.write(ByteBuffer.allocate(HEADER)
                .putInt(bytes.length)
                .putInt(checksum(bytes))
                .array());
        out.write(bytes);
    }

    private static int checksum(byte[] bytes) {
        CRC32C sum = new CRC32C();
        sum.update(bytes);
        return (int) sum.getValue();
    }

    /** Returns its timestamp in Unix milliseconds; empty, with an empty cache, if it is missing, corrupt or too old. */
    OptionalLong load(Cache cache, Duration ageMax) {
        if (!disk.exists(file)) {
            return OptionalLong.empty();
        }
        try {
            byte[] block = read(0);
            long written = new ByteReader(block).u64();
            if (cache.now() - written > ageMax.toMillis()) {
                LOG.info("{} is older than cache.warm-start allows", file);
                return OptionalLong.empty();
            }
            long offset = storedBytes(block);
            for (block = read(offset); block.length > 0; block = read(offset)) {
                load(new ByteReader(block), cache);
                offset += storedBytes(block);
            }
            return OptionalLong.of(written);
        } catch (UncheckedIOException | ByteReader.Malformed | Encryption.InvalidRecord e) {
            LOG.warn("{} is not used: {}", file, e.getMessage());
            cache.databases().forEach(Database::clear);
            return OptionalLong.empty();
        }
    }

    private static void load(ByteReader block, Cache cache) {
        Database database = cache.database(block.number());
        // There may be less memory than there was.
        while (block.hasMore() && cache.freeCapacity()) {
            database.unpack(block.byteArray(), block.byteArray(), block.varint());
        }
    }

    private long storedBytes(byte[] block) {
        return (long) HEADER + block.length + (encryption.isEnabled() ? Encryption.OVERHEAD : 0);
    }

    private byte[] read(long offset) {
        ByteBuffer header = ByteBuffer.wrap(disk.read(file, offset, HEADER));
        int length = header.remaining() < HEADER ? -1 : header.getInt();
        if (length < 0 || offset + HEADER + length > disk.size(file)) {
            throw new ByteReader.Malformed("it is truncated");
        }
        byte[] block = disk.read(file, offset + HEADER, length);
        if (checksum(block) != header.getInt()) {
            throw new ByteReader.Malformed("a checksum is wrong");
        }
        return encryption.decrypt(block);
    }
}
