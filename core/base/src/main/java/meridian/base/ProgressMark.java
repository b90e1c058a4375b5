package meridian.base;

import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A small file that records how far a log was durable. A log that has lost its end looks like one that was never
 * longer, or like one with a torn last write. Its mark shows the difference.
 *
 * <p>The mark is written after the log's fsync, and is not synced itself. So it can be behind the log or unreadable,
 * which proves nothing, but it is never ahead of an undamaged log. One thread at a time may write it.
 */
public final class ProgressMark {
    private static final int CHECKED_BYTES = 2 * Long.BYTES;

    private final Disk disk;
    private final Path file;
    private boolean created;

    /** @param epoch whatever the log needs to interpret the position, such as a term or the id of a file */
    public record Progress(long epoch, long position) {}

    public ProgressMark(Disk disk, Path file) {
        this.disk = disk;
        this.file = file;
    }

    /** Returns nothing if the file is missing or damaged. */
    public Optional<Progress> read() {
        byte[] content = disk.exists(file) ? disk.read(file) : new byte[0];
        if (content.length < CHECKED_BYTES) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(content);
        Progress progress = new Progress(in.getLong(), in.getLong());
        return Arrays.equals(encode(progress), content) ? Optional.of(progress) : Optional.empty();
    }

    /** Records progress that is durable. It ignores a failure, which only leaves the mark behind its log. */
    public void advance(long epoch, long position) {
        byte[] content = encode(new Progress(epoch, position));
        try {
            if (created) {
                disk.overwrite(file, 0, content);
            } else {
                disk.replace(file, content);
            }
            created = true;
        } catch (UncheckedIOException _) {
            created = false;
        }
    }

    /** Deletes the mark durably. Call it before the log is shortened on purpose. */
    public void clear() {
        created = false;
        if (disk.exists(file)) {
            disk.delete(file);
            disk.forceFolder(Objects.requireNonNull(file.toAbsolutePath().getParent()));
        }
    }

    private static byte[] encode(Progress progress) {
        ByteBuffer out = ByteBuffer.allocate(CHECKED_BYTES + Integer.BYTES)
                .putLong(progress.epoch)
                .putLong(progress.position);
        CRC32C checksum = new CRC32C();
        checksum.update(out.array(), 0, CHECKED_BYTES);
        return out.putInt((int) checksum.getValue()).array();
    }
}
