package meridian.cache.persistence;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Database;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a shard without persistence from a clean stop to the next start. The first record is the time of the stop, and the others are
 * batches. The file is read only once, so that no later crash restores stale values.
 */
public record SnapshotFile(Disk disk, Encryption encryption, Path file) {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFile.class);

    public void save(Cache cache) {
        try (RecordFile.Writer out = new RecordFile(disk, encryption, file).create(cache.randomness())) {
            out.write(new ByteWriter(Long.BYTES).u64(cache.now()).toArray());
            Snapshot snapshot = new Snapshot(cache);
            Batch batch;
            do {
                batch = snapshot.next(Position.NONE);
                out.write(batch.encode());
            } while (batch.partial());
            out.sync();
        } catch (UncheckedIOException e) {
            LOG.warn("the cache will start cold: {}", e.getMessage());
        }
    }

    /** Returns the time of the stop in Unix milliseconds. If the file is missing, corrupt or too old, the result and the cache are empty. */
    public OptionalLong load(Cache cache, Duration ageMax) {
        if (!disk.exists(file)) {
            return OptionalLong.empty();
        }
        try {
            RecordFile.Reader in = new RecordFile(disk, encryption, file).open();
            long written = next(in).u64();
            if (cache.now() - written > ageMax.toMillis()) {
                LOG.info("{} is older than cache.warm-start allows", file);
                return OptionalLong.empty();
            }
            Batch batch;
            do {
                batch = Batch.read(next(in));
                // There may be less memory than there was.
                Entry.readAll(batch.entries().array()).stream()
                        .takeWhile(_ -> cache.freeCapacity())
                        .forEach(entry -> entry.applyTo(cache));
            } while (batch.partial());
            return OptionalLong.of(written);
        } catch (UncheckedIOException | ByteReader.Malformed | Encryption.InvalidRecord e) {
            LOG.warn("{} is not used: {}", file, e.getMessage());
            cache.databases().forEach(Database::clear);
            return OptionalLong.empty();
        }
    }

    private static ByteReader next(RecordFile.Reader in) {
        return new ByteReader(in.next().orElseThrow(() -> new ByteReader.Malformed("it is truncated")));
    }
}
