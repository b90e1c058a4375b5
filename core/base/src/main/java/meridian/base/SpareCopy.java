package meridian.base;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Protects a small file that no other node has, such as an identity. A second file beside it has the same content and a checksum, and
 * decides if the two differ.
 */
public record SpareCopy(Disk disk, Path file) {
    private static final String SUFFIX = ".spare";

    /** Replaces both. After a crash between the two, {@link #repair} completes the change. */
    public void write(byte[] content) {
        disk.replace(spare(), withChecksum(content));
        disk.replace(file, content);
    }

    /** Restores the file if it is damaged or missing, and returns whether it was. */
    public boolean repair() {
        Optional<byte[]> content = readSpare();
        if (content.isEmpty() || (disk.exists(file) && Arrays.equals(disk.read(file), content.get()))) {
            return false;
        }
        disk.replace(file, content.get());
        return true;
    }

    /** Writes the spare copy if it is damaged or missing. Call it once the file is known to be valid. */
    public void keep() {
        if (readSpare().isEmpty()) {
            disk.replace(spare(), withChecksum(disk.read(file)));
        }
    }

    private Optional<byte[]> readSpare() {
        byte[] stored = disk.exists(spare()) ? disk.read(spare()) : new byte[0];
        byte[] content = Arrays.copyOf(stored, Math.max(0, stored.length - Integer.BYTES));
        return content.length > 0 && Arrays.equals(stored, withChecksum(content))
                ? Optional.of(content)
                : Optional.empty();
    }

    private Path spare() {
        return Path.of(file + SUFFIX);
    }

    private static byte[] withChecksum(byte[] content) {
        CRC32C checksum = new CRC32C();
        checksum.update(content);
        return ByteBuffer.allocate(content.length + Integer.BYTES)
                .put(content)
                .putInt((int) checksum.getValue())
                .array();
    }
}
