package meridian.node.access;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import meridian.base.Disk;

/** Reads a rotated log ({@code .1}, {@code .2} and so on) backwards, newest line first. Tolerates concurrent writes. */
final class LinesFromEnd {
    private static final int CHUNK_BYTES = 256 << 10;

    private final Disk disk;
    private final Path first;
    private final Deque<String> lines = new ArrayDeque<>();
    private int files;
    private Path file;
    private long left;
    private String torn = "";
    private long bytes;

    LinesFromEnd(Disk disk, Path file) {
        this.disk = disk;
        this.first = file;
        this.file = file;
        this.left = disk.exists(file) ? disk.size(file) : 0;
    }

    /** Bytes read so far. */
    long bytes() {
        return bytes;
    }

    Optional<String> next() {
        while (lines.isEmpty()) {
            if (left > 0) {
                readBack();
            } else if (!torn.isEmpty()) {
                lines.add(torn);
                torn = "";
            } else if (!openOlder()) {
                return Optional.empty();
            }
        }
        return Optional.of(lines.removeLast());
    }

    private boolean openOlder() {
        files++;
        file = first.resolveSibling(first.getFileName() + "." + files);
        if (!disk.exists(file)) {
            return false;
        }
        left = disk.size(file);
        return true;
    }

    /** The next chunk completes a partial first line. Kept as bytes, since a chunk may split a character. */
    private void readBack() {
        int length = (int) Math.min(CHUNK_BYTES, left);
        left -= length;
        bytes += length;
        String chunk = new String(disk.read(file, left, length), StandardCharsets.ISO_8859_1) + torn;
        int begin = left == 0 ? 0 : chunk.indexOf('\n') + 1;
        torn = chunk.substring(0, begin);
        chunk.substring(begin)
                .lines()
                .filter(line -> !line.isEmpty())
                .map(line -> new String(line.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8))
                .forEach(lines::addLast);
    }
}
