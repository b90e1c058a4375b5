package meridian.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;

/**
 * Exclusive lock on a data folder, in a file that also tells the node's user how to reach it. The operating system releases it when the process exits for any reason; the {@code
 * Disk} port has no such concept, so this class opens its file itself.
 */
public final class FolderLock implements AutoCloseable {
    static final String NAME = "lock";

    private final FileChannel channel;

    private FolderLock(FileChannel channel) {
        this.channel = channel;
    }

    /**
     * The lock holder.
     *
     * @param pid the process
     * @param clientUrl its client URL, once it serves
     * @param ownerSecret once it serves; each start has a new one, so a program that takes the port of a stopped node learns nothing
     */
    public record Holder(long pid, Optional<String> clientUrl, Optional<String> ownerSecret) {
        private static Holder parse(String text) {
            List<String> lines = text.lines().toList();
            return new Holder(
                    Long.parseLong(lines.getFirst()),
                    lines.stream().skip(1).findFirst(),
                    lines.stream().skip(2).findFirst());
        }
    }

    /** Locks the folder and writes this process's id into the lock; empty if another process has it. */
    static Optional<FolderLock> take(Path folder) {
        try {
            FileChannel channel = open(folder.resolve(NAME));
            if (tryLock(channel).isEmpty()) {
                channel.close();
                return Optional.empty();
            }
            FolderLock lock = new FolderLock(channel);
            channel.truncate(0);
            lock.write(ProcessHandle.current().pid() + "\n");
            return Optional.of(lock);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot lock the data folder " + folder + ": " + e.getMessage(), e);
        }
    }

    /**
     * Opens the lock file, which only its owner may read from the start: any user who has opened it can read the secret, and keep the
     * node from starting.
     */
    private static FileChannel open(Path file) throws IOException {
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (Files.getFileAttributeView(file, PosixFileAttributeView.class) == null) {
            return FileChannel.open(file, options);
        }
        Set<PosixFilePermission> ownerOnly = PosixFilePermissions.fromString("rw-------");
        FileChannel channel = FileChannel.open(file, options, PosixFilePermissions.asFileAttribute(ownerOnly));
        Files.setPosixFilePermissions(file, ownerOnly);
        return channel;
    }

    /** Publishes this process's client URL and the owner's secret to the other processes of its user. */
    void announce(String clientUrl, String ownerSecret) {
        try {
            write(clientUrl + "\n" + ownerSecret + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to the lock of the data folder: " + e.getMessage(), e);
        }
    }

    /** Returns the folders with this prefix that belong to this process's user, in a folder that all users may write. */
    public static List<Path> ownFolders(Path parent, String prefix) {
        List<Path> own = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(parent, prefix + "*")) {
            for (Path each : all) {
                if (Files.getOwner(each, LinkOption.NOFOLLOW_LINKS).getName().equals(System.getProperty("user.name"))) {
                    own.add(each);
                }
            }
        } catch (IOException _) {
            // A folder was deleted meanwhile, or the parent cannot be listed.
        }
        return own;
    }

    private void write(String line) throws IOException {
        channel.write(ByteBuffer.wrap(line.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the lock holder, if any. */
    public static Optional<Holder> holder(Path folder) {
        Path file = folder.resolve(NAME);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            return tryLock(channel).isPresent() ? Optional.empty() : Optional.of(Holder.parse(Files.readString(file)));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot inspect " + file + ": " + e.getMessage(), e);
        } catch (NumberFormatException | NoSuchElementException e) {
            // Locked, but the PID is not written yet: treated as not started.
            return Optional.empty();
        }
    }

    private static Optional<FileLock> tryLock(FileChannel channel) throws IOException {
        try {
            return Optional.ofNullable(channel.tryLock());
        } catch (OverlappingFileLockException e) {
            // This process has it.
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
