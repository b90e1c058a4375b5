package meridian.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.base.Disk;
import meridian.testkit.SimulatedNames.Folder;
import meridian.testkit.SimulatedNames.Link;
import meridian.testkit.SimulatedNames.Move;
import meridian.testkit.SimulatedNames.Unlink;

/**
 * An in-memory disk with injectable failures and power loss. {@link #crashClone} is the state after a crash: all forced
 * data, and a seeded part of the rest. A prefix of unforced bytes may survive, with holes, and so may the first few
 * unforced changes of a folder.
 */
public final class SimulatedDisk implements Disk {
    private final SeededRandomness randomness;
    private final SimulatedNames names;
    private final List<Failure> failures = new ArrayList<>();
    private long changesLeft = Long.MAX_VALUE;

    public SimulatedDisk(SeededRandomness randomness) {
        this(randomness, new SimulatedNames());
    }

    private SimulatedDisk(SeededRandomness randomness, SimulatedNames names) {
        this.randomness = randomness;
        this.names = names;
    }

    /** A disk operation. */
    public enum Action {
        CREATE,
        APPEND,
        WRITE,
        FORCE,
        READ,
        MAKE_FOLDERS,
        RENAME,
        DELETE,
        FORCE_FOLDER
    }

    /** The state after a power loss now. This disk is unaffected. */
    public synchronized SimulatedDisk crashClone() {
        return new SimulatedDisk(randomness.fork(), names.afterCrash(randomness));
    }

    /** Makes the action fail once, on its {@code nth} call (from 1) for such a path from now on. */
    public synchronized void fail(Action action, Predicate<Path> where, int nth) {
        failures.add(new Failure(action, where, nth));
    }

    /** After this many further changes all operations fail, as if the process had died. */
    public synchronized void dieAfter(long changes) {
        changesLeft = changes;
    }

    @Override
    public Space space(Path folder) {
        return new Space(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    @Override
    public synchronized Appender create(Path path) {
        Path file = absolute(path);
        request(Action.CREATE, file);
        if (names.find(parent(file)).isEmpty()) {
            throw missing(parent(file));
        }
        if (names.find(file).isEmpty()) {
            names.change(new Link(file, new SimulatedFile()));
        }
        SimulatedFile content = file(file);
        content.empty();
        return new FileAppender(file, content);
    }

    @Override
    public synchronized Appender append(Path path) {
        Path file = absolute(path);
        request(Action.APPEND, file);
        return new FileAppender(file, file(file));
    }

    @Override
    public synchronized byte[] read(Path path) {
        return read(path, 0, Integer.MAX_VALUE);
    }

    @Override
    public synchronized byte[] read(Path path, long offset, int length) {
        Path file = absolute(path);
        request(Action.READ, file);
        return file(file).read(offset, length);
    }

    @Override
    public synchronized void overwrite(Path path, long offset, byte[] bytes) {
        Path file = absolute(path);
        SimulatedFile content = file(file);
        if (offset + bytes.length > content.length()) {
            throw refused(file + " ends before " + (offset + bytes.length));
        }
        try {
            request(Action.WRITE, file);
        } catch (UncheckedIOException e) {
            content.overwrite((int) offset, bytes, (int) randomness.between(0, bytes.length));
            throw e;
        }
        content.overwrite((int) offset, bytes, bytes.length);
    }

    @Override
    public synchronized void truncate(Path path, long size) {
        request(Action.FORCE, absolute(path));
        SimulatedFile content = file(absolute(path));
        byte[] kept = content.read(0, Math.toIntExact(size));
        content.empty();
        content.write(kept, kept.length);
        content.force();
    }

    @Override
    public synchronized long size(Path path) {
        return file(absolute(path)).length();
    }

    @Override
    public synchronized boolean exists(Path path) {
        return names.find(absolute(path)).isPresent();
    }

    /** There are no links, and each write advances a file's modification time by a second. */
    @Override
    public synchronized Optional<Found> find(Path path) {
        Path real = absolute(path);
        return names.find(real).map(node -> switch (node) {
            case SimulatedFile file -> new Found(real, false, file.length(), Instant.ofEpochSecond(file.writes()));
            case Folder _ -> new Found(real, true, 0, Instant.EPOCH);
        });
    }

    @Override
    public synchronized List<Path> list(Path path) {
        return walk(path).stream()
                .filter(it -> parent(it).equals(absolute(path)))
                .toList();
    }

    @Override
    public synchronized List<Path> walk(Path path) {
        return names.below(absolute(path)).stream()
                .filter(it -> names.find(it).orElseThrow() instanceof SimulatedFile)
                .toList();
    }

    @Override
    public synchronized void createFolders(Path path) {
        Path folder = absolute(path);
        request(Action.MAKE_FOLDERS, folder);
        for (int depth = 1; depth <= folder.getNameCount(); depth++) {
            Path each = folder.getRoot().resolve(folder.subpath(0, depth));
            if (names.find(each).isEmpty()) {
                names.change(new Link(each, new Folder()));
                names.force(parent(each));
            } else if (!(names.find(each).orElseThrow() instanceof Folder)) {
                throw refused(each + " is not a folder");
            }
        }
    }

    @Override
    public synchronized void rename(Path from, Path to) {
        Path source = absolute(from);
        Path target = absolute(to);
        request(Action.RENAME, source);
        if (names.find(source).isEmpty()) {
            throw missing(source);
        }
        if (names.find(parent(target)).isEmpty()) {
            throw missing(parent(target));
        }
        if (!names.below(target).isEmpty()) {
            throw refused(target + " is a folder with something in it");
        }
        if (!source.equals(target)) {
            names.change(new Move(source, target));
        }
    }

    @Override
    public synchronized void delete(Path path) {
        Path target = absolute(path);
        request(Action.DELETE, target);
        if (names.find(target).isPresent()) {
            names.below(target).reversed().forEach(it -> names.change(new Unlink(it)));
            names.change(new Unlink(target));
        }
    }

    @Override
    public synchronized void forceFolder(Path path) {
        Path folder = absolute(path);
        request(Action.FORCE_FOLDER, folder);
        if (!(names.find(folder).orElseThrow(() -> missing(folder)) instanceof Folder)) {
            throw refused(folder + " is not a folder");
        }
        names.force(folder);
    }

    private SimulatedFile file(Path path) {
        return switch (names.find(path).orElseThrow(() -> missing(path))) {
            case SimulatedFile file -> file;
            case Folder _ -> throw refused(path + " is a folder");
        };
    }

    /** Counts down to the injected failure. */
    private void request(Action action, Path path) {
        if (action != Action.READ && action != Action.APPEND && changesLeft-- <= 0) {
            changesLeft = 0;
            throw refused("the process died before it could " + action + " " + path);
        }
        boolean fails = false;
        for (Failure failure : failures) {
            fails |= failure.meets(action, path);
        }
        if (fails) {
            throw refused(action + " of " + path + " fails as the test demands");
        }
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }

    private static Path parent(Path path) {
        Path parent = path.getParent();
        return parent == null ? path : parent;
    }

    private static UncheckedIOException missing(Path path) {
        return new UncheckedIOException(new NoSuchFileException(path.toString()));
    }

    private static UncheckedIOException refused(String message) {
        return new UncheckedIOException(new IOException(message));
    }

    private final class FileAppender implements Appender {
        private final Path path;
        private final SimulatedFile file;
        private boolean open = true;

        FileAppender(Path path, SimulatedFile file) {
            this.path = path;
            this.file = file;
        }

        @Override
        public void write(byte[] bytes) {
            synchronized (SimulatedDisk.this) {
                needOpen();
                try {
                    request(Action.WRITE, path);
                } catch (UncheckedIOException e) {
                    file.write(bytes, (int) randomness.between(0, bytes.length));
                    throw e;
                }
                file.write(bytes, bytes.length);
            }
        }

        @Override
        public void force() {
            synchronized (SimulatedDisk.this) {
                needOpen();
                try {
                    request(Action.FORCE, path);
                } catch (UncheckedIOException e) {
                    file.corrupt();
                    throw e;
                }
                file.force();
            }
        }

        private void needOpen() {
            if (!open) {
                throw refused(path + " was closed");
            }
        }

        @Override
        public void close() {
            open = false;
        }
    }

    private static final class Failure {
        private final Action action;
        private final Predicate<Path> where;
        private int left;

        Failure(Action action, Predicate<Path> where, int nth) {
            this.action = action;
            this.where = where;
            this.left = nth;
        }

        boolean meets(Action requested, Path path) {
            return requested == action && where.test(path) && --left == 0;
        }
    }
}
