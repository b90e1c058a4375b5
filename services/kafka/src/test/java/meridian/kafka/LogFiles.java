package meridian.kafka;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import meridian.base.Disk;
import meridian.base.Machine;

/** Damages the files of a partition's folder. */
final class LogFiles {
    private static final Disk DISK = Machine.disk();
    private static final int LENGTH_AT = 8;
    private static final int BEFORE_BODY = 12;

    /** This byte of a batch belongs to a timestamp, which the checksum covers. */
    private static final int CHECKED_BYTE = 40;

    private LogFiles() {}

    /** Returns the segments, oldest first. */
    static List<Path> segments(Path partition) {
        return DISK.list(partition).stream()
                .filter(file -> file.toString().endsWith(".log"))
                .toList();
    }

    /** Returns the position of each batch. */
    static List<Integer> batches(Path segment) {
        ByteBuffer bytes = ByteBuffer.wrap(DISK.read(segment));
        List<Integer> positions = new ArrayList<>();
        for (int at = 0; at < bytes.limit(); at += BEFORE_BODY + bytes.getInt(at + LENGTH_AT)) {
            positions.add(at);
        }
        return positions;
    }

    static void flip(Path file, long position, int bit) {
        DISK.overwrite(file, position, new byte[] {(byte) (DISK.read(file, position, 1)[0] ^ (1 << bit))});
    }

    static void flipInBatch(Path segment, int batch) {
        flip(segment, batches(segment).get(batch) + CHECKED_BYTE, 0);
    }

    /** Flips a bit of the base offset, which no checksum covers. Bit 0 is the lowest. */
    static void flipBaseOffset(Path segment, int batch, int bit) {
        flip(segment, batches(segment).get(batch) + Long.BYTES - 1 - bit / Byte.SIZE, bit % Byte.SIZE);
    }

    /** Replaces a folder by a copy of another. Kafka rebuilds the indexes, which are large while they are in use. */
    static void copy(Path from, Path to) {
        DISK.delete(to);
        for (Path file : DISK.walk(from)) {
            if (!file.toString().endsWith("index")) {
                Path target = to.resolve(from.relativize(file));
                DISK.createFolders(target.resolveSibling(""));
                try (Disk.Appender copy = DISK.create(target)) {
                    copy.write(DISK.read(file));
                }
            }
        }
    }

    static String text(Path file) {
        return DISK.exists(file) ? new String(DISK.read(file), StandardCharsets.ISO_8859_1) : "";
    }

    static void write(Path file, String text) {
        DISK.replace(file, text.getBytes(StandardCharsets.ISO_8859_1));
    }
}
