package meridian.base;

import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * File system port for our own files. Unsynced data may be lost in a power loss, including names: a created, renamed or
 * deleted file is durable only after {@link #forceFolder} on its folder.
 *
 * <p>Every operation throws {@link UncheckedIOException} on an I/O error.
 */
public interface Disk {
    /** Returns the free and the total space of the folder's file system. */
    Space space(Path folder);

    /** Creates or truncates the file. */
    Appender create(Path file);

    /** Opens an existing file for appending. */
    Appender append(Path file);

    byte[] read(Path file);

    /** Reads up to {@code length} bytes from {@code offset}; fewer only at the end of the file. */
    byte[] read(Path file, long offset, int length);

    /** Fills the buffer with the bytes from {@code offset}, or with those up to the end of the file. */
    default void read(Path file, long offset, ByteBuffer into) {
        into.put(read(file, offset, into.remaining()));
    }

    long size(Path file);

    boolean exists(Path path);

    /** Resolves the path, following links; empty if it is neither a regular file nor a folder. */
    Optional<Found> find(Path path);

    /** Returns the absolute path without links, also if its last names do not exist yet. Fails for a link that leads nowhere. */
    default Path withoutLinks(Path path) {
        return path.toAbsolutePath().normalize();
    }

    /** Returns the plain files of a folder, sorted by name; none if the folder does not exist. */
    List<Path> list(Path folder);

    /** Returns the plain files of a folder and of all folders below it. */
    List<Path> walk(Path folder);

    /** Overwrites a part of a file without extending it. A crash may leave the old bytes, the new ones, or a mix. */
    void overwrite(Path file, long offset, byte[] bytes);

    /** Shortens a file. The remaining content and its size are durable when it returns. */
    void truncate(Path file, long size);

    /** Creates the folder and its missing parents. Their names are durable when it returns. */
    void createFolders(Path folder);

    /** Renames a file, and atomically replaces {@code to} if it exists. */
    void rename(Path from, Path to);

    /** Deletes a file, or a folder recursively; does nothing if it does not exist. */
    void delete(Path path);

    void forceFolder(Path folder);

    /** Makes the file or folder owner-only, if the file system supports owners. */
    default void hide(Path path) {}

    /** Lets all users read the file or the folder, if the file system supports owners. */
    default void share(Path file) {}

    /** Creates the folder, and makes it owner-only. */
    default void createPrivateFolder(Path folder) {
        createFolders(folder);
        hide(folder);
    }

    /** Passes the file's content to the consumer in chunks. */
    default void copy(Path file, Consumer<byte[]> to) {
        int piece = 1 << 20;
        for (long at = 0; at < size(file); at += piece) {
            to.accept(read(file, at, piece));
        }
    }

    /** Returns the content of a file that does not change. It holds nothing open. */
    default InputStream stream(Path file) {
        return new InputStream() {
            private long position;

            @Override
            public int read() {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] into, int offset, int length) {
                byte[] piece = Disk.this.read(file, position, length);
                System.arraycopy(piece, 0, into, offset, piece.length);
                position += piece.length;
                return piece.length == 0 && length > 0 ? -1 : piece.length;
            }
        };
    }

    /** Atomically replaces a small file: a crash leaves either the old or the complete new content. */
    default void replace(Path file, byte[] content) {
        replace(Map.of(file, content));
    }

    /** Replaces each of the files atomically. None changes until there is space for all. */
    default void replace(Map<Path, byte[]> contents) {
        contents.forEach((file, content) -> {
            createFolders(folder(file));
            try (Appender appender = create(draft(file))) {
                appender.write(content);
                appender.force();
            }
        });
        contents.keySet().forEach(file -> rename(draft(file), file));
        contents.keySet().stream().map(Disk::folder).distinct().forEach(this::forceFolder);
    }

    private static Path folder(Path file) {
        return Objects.requireNonNull(file.toAbsolutePath().getParent(), "a file is in a folder");
    }

    private static Path draft(Path file) {
        return file.resolveSibling(file.getFileName() + ".new");
    }

    /**
     * A regular file or a folder.
     *
     * @param real its path without links
     * @param size in bytes; meaningless for a folder
     */
    record Found(Path real, boolean isFolder, long size, Instant modified) {}

    /** Bytes of a file system, excluding the space reserved for root. */
    record Space(long free, long total) {}

    /** An append-only open file. */
    interface Appender extends AutoCloseable {
        void write(byte[] bytes);

        /** Returns when all written data is on disk. */
        void force();

        @Override
        void close();
    }

    /**
     * Replaces a file through an owner-only folder, so that no other user can open it before its permissions are set.
     *
     * @param finish gets the file before it has its name
     */
    default void replacePrivately(Path file, byte[] content, Consumer<Path> finish) {
        Path staging = file.resolveSibling("." + file.getFileName() + ".new");
        Path draft = staging.resolve("draft");
        createPrivateFolder(staging);
        replace(draft, content);
        hide(draft);
        finish.accept(draft);
        rename(draft, file);
        delete(staging);
        forceFolder(file.resolveSibling(""));
    }
}
