package meridian.files.maintenance;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Disk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The time up to which chunks have been scrubbed. It is stored, so that those that were due while the node was down are not skipped. */
final class ScrubPosition {
    private static final Logger LOG = LoggerFactory.getLogger(ScrubPosition.class);

    private static final long PERIOD_MILLIS = Duration.ofDays(30).toMillis();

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

    /** A range of unsigned positions in the chunk index, both inclusive. */
    record Slice(long first, long last) {}

    /** Returns the parts of the index that became due between two times. Each position is due once in a period. */
    static List<Slice> due(long fromMillis, long toMillis) {
        if (toMillis <= fromMillis) {
            return List.of();
        }
        if (toMillis - fromMillis >= PERIOD_MILLIS) {
            return List.of(new Slice(0, -1));
        }
        long step = Long.divideUnsigned(-1, PERIOD_MILLIS);
        long first = (fromMillis % PERIOD_MILLIS) * step;
        long last = (toMillis % PERIOD_MILLIS) * step;
        return Long.compareUnsigned(first, last) < 0
                ? List.of(new Slice(first, last))
                : List.of(new Slice(first, -1), new Slice(0, last));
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
