package meridian.files.maintenance;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Disk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The time up to which chunks have been scrubbed. It is stored, so that those that were due while the node was down are not skipped. */
final class ScrubPosition {
    private static final Logger LOG = LoggerFactory.getLogger(ScrubPosition.class);

    private final Disk disk;
    private final Path file;
    private volatile Optional<Long> millis;

    ScrubPosition(Disk disk, Path file) {
        this.disk = disk;
        this.file = file;
        this.millis = Optional.of(file)
                .filter(disk::exists)
                .map(disk::read)
                .filter(bytes -> bytes.length == Long.BYTES)
                .map(bytes -> new ByteReader(bytes).u64());
    }

    Optional<Long> get() {
        return millis;
    }

    /** Repair must go on with a full disk, since it frees space. */
    void set(long unixMillis) {
        millis = Optional.of(unixMillis);
        try {
            disk.replace(file, new ByteWriter(Long.BYTES).u64(unixMillis).toArray());
        } catch (UncheckedIOException e) {
            LOG.warn("Failed to write {}; some chunks may be scrubbed twice", file, e);
        }
    }
}
