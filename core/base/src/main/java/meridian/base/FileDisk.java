package meridian.base;

import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** {@link Disk} on the machine's file system. */
final class FileDisk implements Disk {
    @Override
    public Space space(Path folder) {
        // Not through the file store, which cannot be found if the mount table does not match, as after a chroot.
        File there = folder.toFile();
        return new Space(there.getUsableSpace(), there.getTotalSpace());
    }

    @Override
    public Appender create(Path file) {
        return open(file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
    }

    @Override
    public Appender append(Path file) {
        return open(file, StandardOpenOption.APPEND);
    }

    private static Appender open(Path file, OpenOption... options) {
        return requesting(() -> new ChannelAppender(FileChannel.open(file, options)));
    }

    @Override
    public byte[] read(Path file) {
        return requesting(() -> Files.readAllBytes(file));
    }

    @Override
    public byte[] read(Path file, long offset, int length) {
        return requesting(() -> {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                long left = Math.max(0, channel.size() - offset);
                ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(length, left));
                while (buffer.hasRemaining() && channel.read(buffer, offset + buffer.position()) >= 0) {}
                return buffer.array();
            }
        });
    }

    @Override
    public void read(Path file, long offset, ByteBuffer into) {
        requesting(() -> {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                long start = offset - into.position();
                while (into.hasRemaining() && channel.read(into, start + into.position()) >= 0) {}
                return into;
            }
        });
    }

    @Override
    public long size(Path file) {
        return requesting(() -> Files.size(file));
    }

    @Override
    public boolean exists(Path path) {
        return Files.exists(path);
    }

    @Override
    public Optional<Found> find(Path path) {
        return Files.exists(path) ? requesting(() -> stat(path)) : Optional.empty();
    }

    @Override
    public Path withoutLinks(Path path) {
        Path absolute = path.toAbsolutePath();
        Path parent = absolute.getParent();
        return parent == null || Files.exists(absolute, LinkOption.NOFOLLOW_LINKS)
                ? requesting(absolute::toRealPath)
                : withoutLinks(parent).resolve(absolute.getName(absolute.getNameCount() - 1));
    }

    private static Optional<Found> stat(Path path) throws IOException {
        try {
            Path real = path.toRealPath();
            BasicFileAttributes found = Files.readAttributes(real, BasicFileAttributes.class);
            Instant modified = found.lastModifiedTime().toInstant();
            return found.isRegularFile() || found.isDirectory()
                    ? Optional.of(new Found(real, found.isDirectory(), found.size(), modified))
                    : Optional.empty();
        } catch (NoSuchFileException _) {
            return Optional.empty(); // It was deleted concurrently.
        }
    }

    @Override
    public List<Path> list(Path folder) {
        return files(folder, false);
    }

    @Override
    public List<Path> walk(Path folder) {
        return files(folder, true);
    }

    private static List<Path> files(Path folder, boolean deep) {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        return requesting(() -> {
            List<Path> found = new ArrayList<>();
            try (Stream<Path> paths = Files.list(folder)) {
                paths.forEach(path -> found.addAll(
                        Files.isRegularFile(path)
                                ? List.of(path)
                                : deep && !Files.isSymbolicLink(path) ? files(path, true) : List.of()));
            } catch (NoSuchFileException _) {
                // Another thread or process has deleted it meanwhile.
            }
            return found.stream().sorted().toList();
        });
    }

    @Override
    public void overwrite(Path file, long offset, byte[] bytes) {
        requesting(() -> {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                if (offset + bytes.length > channel.size()) {
                    throw new EOFException(file + " ends before " + (offset + bytes.length));
                }
                ByteBuffer buffer = ByteBuffer.wrap(bytes);
                while (buffer.hasRemaining()) {
                    channel.write(buffer, offset + buffer.position());
                }
            }
            return file;
        });
    }

    @Override
    public void truncate(Path file, long size) {
        requesting(() -> {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.truncate(size).force(true);
                return file;
            }
        });
    }

    @Override
    public void createFolders(Path folder) {
        if (Files.isDirectory(folder)) {
            return;
        }
        Path parent = folder.toAbsolutePath().getParent();
        if (parent != null) {
            createFolders(parent);
        }
        requesting(() -> Files.createDirectories(folder));
        if (parent != null) {
            forceFolder(parent);
        }
    }

    @Override
    public void hide(Path path) {
        permit(path, Files.isDirectory(path) ? "rwx------" : "rw-------");
    }

    @Override
    public void share(Path file) {
        permit(file, Files.isDirectory(file) ? "rwxr-xr-x" : "rw-r--r--");
    }

    private void permit(Path path, String permissions) {
        if (Files.getFileAttributeView(path, PosixFileAttributeView.class) != null) {
            requesting(() -> Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions)));
        }
    }

    @Override
    public void rename(Path from, Path to) {
        requesting(() -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING));
    }

    @Override
    public void delete(Path path) {
        if (!Files.exists(path)) {
            return;
        }
        requesting(() -> {
            try (Stream<Path> paths = Files.walk(path)) {
                for (Path each : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(each);
                }
            }
            return path;
        });
    }

    @Override
    public void forceFolder(Path folder) {
        requesting(() -> {
            try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
                channel.force(true);
            }
            return folder;
        });
    }

    private record ChannelAppender(FileChannel channel) implements Appender {
        @Override
        public void write(byte[] bytes) {
            requesting(() -> {
                ByteBuffer buffer = ByteBuffer.wrap(bytes);
                while (buffer.hasRemaining()) {
                    channel.write(buffer);
                }
                return bytes;
            });
        }

        @Override
        public void force() {
            requesting(() -> {
                channel.force(false);
                return channel;
            });
        }

        @Override
        public void close() {
            requesting(() -> {
                channel.close();
                return channel;
            });
        }
    }

    private interface Query<T> {
        T request() throws IOException;
    }

    private static <T> T requesting(Query<T> question) {
        try {
            return question.request();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
