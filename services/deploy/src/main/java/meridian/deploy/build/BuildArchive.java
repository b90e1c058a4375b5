package meridian.deploy.build;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UTFDataFormatException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import meridian.api.Declaration;
import meridian.base.Bytes;

/**
 * The format of a build. It has no times, no owners and no compression, so the same files have the same hash on every machine.
 *
 * <p>An entry is a letter for its type, its path as {@link DataOutputStream#writeUTF} writes it, the length of its content as 8 bytes, and
 * the content; that of a link is its target. A folder precedes its entries, which are sorted by the bytes of their names. A zero byte ends the archive.
 */
public final class BuildArchive {
    /** A folder's file with this name has a pattern on each line, for the paths that are left out. */
    static final String IGNORE_FILE = ".meridianignore";

    /** The names of more would not be in order. */
    public static final int SOURCES_MAX = 100;

    private static final int FOLDER = 'd';
    private static final int FILE = 'f';
    private static final int EXECUTABLE = 'x';
    private static final int LINK = 'l';
    private static final int END = 0;
    private static final int ENTRIES_MAX = 200_000;
    private static final int PATH_LENGTH_MAX = 1000;
    private static final int NAME_BYTES_MAX = 255;
    private static final int CONFIGURATION_BYTES_MAX = 512 << 10;

    private BuildArchive() {}

    /**
     * Writes a file, or the contents of a folder.
     *
     * @param excluded a file that is left out
     * @throws IllegalArgumentException for a link that leaves the folder, or a special file
     */
    static void write(Path source, Path excluded, OutputStream to) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(to));
        Path real = source.toRealPath();
        if (Files.isDirectory(real)) {
            writeContents(real, "", excluded, out);
        } else {
            writeEntry(real, String.valueOf(source.getFileName()), out);
        }
        out.write(END);
        out.flush();
    }

    /** Writes several files or folders, each under the name that {@link #entryOfSource} gives it. */
    static void writeAll(List<Path> sources, Path excluded, OutputStream to) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(to));
        for (int i = 0; i < sources.size(); i++) {
            Path real = sources.get(i).toRealPath();
            writeEntry(real, entryOfSource(i), out);
            if (Files.isDirectory(real)) {
                writeContents(real, entryOfSource(i) + "/", excluded, out);
            }
        }
        out.write(END);
        out.flush();
    }

    public static String entryOfSource(int index) {
        return "%02d".formatted(index);
    }

    private static void writeContents(Path folder, String prefix, Path excluded, DataOutputStream out)
            throws IOException {
        Predicate<Path> ignored = ignored(folder);
        Path own = Files.exists(excluded) ? excluded.toRealPath() : excluded;
        writeFolder(folder, prefix, path -> path.equals(own) || ignored.test(folder.relativize(path)), out);
    }

    /** As in Git, a pattern without a slash matches a name at any depth, the last match decides, and {@code !} includes a path again. */
    private static Predicate<Path> ignored(Path folder) throws IOException {
        Path file = folder.resolve(IGNORE_FILE);
        List<Map.Entry<PathMatcher, Boolean>> rules = Stream.concat(
                        Stream.of(".git"), Files.exists(file) ? Files.readAllLines(file).stream() : Stream.empty())
                .map(line -> line.strip().replaceFirst("/$", ""))
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .flatMap(line -> {
                    String pattern = line.replaceFirst("^!", "");
                    return (pattern.contains("/")
                                    ? Stream.of(pattern.replaceFirst("^/", ""))
                                    : Stream.of(pattern, "**/" + pattern))
                            .map(glob -> Map.entry(
                                    folder.getFileSystem().getPathMatcher("glob:" + glob), !line.startsWith("!")));
                })
                .toList();
        return path -> rules.reversed().stream()
                .filter(rule -> rule.getKey().matches(path))
                .findFirst()
                .map(Map.Entry::getValue)
                .orElse(false);
    }

    private static void writeFolder(Path folder, String prefix, Predicate<Path> ignored, DataOutputStream out)
            throws IOException {
        List<Path> entries;
        try (Stream<Path> all = Files.list(folder)) {
            entries = all.filter(ignored.negate())
                    .sorted(Comparator.comparing(path -> Bytes.utf8(path.toString())))
                    .toList();
        }
        for (Path each : entries) {
            String name = prefix + each.getFileName();
            writeEntry(each, name, out);
            if (Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS)) {
                writeFolder(each, name + "/", ignored, out);
            }
        }
    }

    private static void writeEntry(Path file, String name, DataOutputStream out) throws IOException {
        PosixFileAttributes found = Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        Declaration.require(!found.isOther(), name + " is not a file, a folder or a link");
        boolean isExecutable = found.permissions().contains(PosixFilePermission.OWNER_EXECUTE);
        out.write(found.isDirectory() ? FOLDER : found.isSymbolicLink() ? LINK : isExecutable ? EXECUTABLE : FILE);
        out.writeUTF(name);
        if (found.isSymbolicLink()) {
            Bytes target = Bytes.utf8(Files.readSymbolicLink(file).toString());
            requireInside(name, target.toUtf8());
            out.writeLong(target.length());
            out.write(target.array());
        } else {
            out.writeLong(found.isDirectory() ? 0 : found.size());
            Declaration.require(
                    found.isDirectory() || Files.copy(file, out) == found.size(),
                    name + " has changed while it was read");
        }
    }

    /** A target may go up only at its start, and so through real folders. After another link, the same step could lead anywhere. */
    private static void requireInside(String link, String target) {
        Path path = Path.of(target);
        long up = StreamSupport.stream(path.spliterator(), false)
                .takeWhile(name -> name.toString().equals(".."))
                .count();
        boolean upLater = StreamSupport.stream(path.spliterator(), false)
                .skip(up)
                .anyMatch(name -> name.toString().equals(".."));
        Declaration.require(
                !target.isEmpty()
                        && !path.isAbsolute()
                        && !upLater
                        && up < Path.of(link).getNameCount(),
                "the link " + link + " leads out of the build, to " + target);
    }

    /**
     * Checks an archive, and unpacks it. All users can read the result.
     *
     * @param into an empty folder; nothing to only check it
     * @return the number of its entries
     * @throws IllegalArgumentException if the archive is invalid
     */
    public static int read(InputStream from, Optional<Path> into) throws IOException {
        DataInputStream in = new DataInputStream(from);

        Deque<OpenFolder> folders = new ArrayDeque<>(List.of(new OpenFolder("", Bytes.EMPTY)));
        int count = 0;
        try {
            for (int type = in.readUnsignedByte(); type != END; count++, type = in.readUnsignedByte()) {
                Declaration.require(count < ENTRIES_MAX, "it has more than " + ENTRIES_MAX + " files");
                String name = in.readUTF();
                long size = in.readLong();
                requireInOpenFolder(name, folders);
                Declaration.require(
                        size >= 0 && (type != FOLDER || size == 0) && (type != LINK || size <= PATH_LENGTH_MAX),
                        name + " has an invalid size");
                readEntry(in, type, name, size, into.map(root -> root.resolve(name)));
                if (type == FOLDER) {
                    folders.push(new OpenFolder(name + "/", Bytes.EMPTY));
                }
            }
        } catch (EOFException | UTFDataFormatException | FileAlreadyExistsException e) {
            throw new IllegalArgumentException("it is damaged: " + e, e);
        }
        Declaration.require(in.read() < 0, "it has data after its end");
        return count;
    }

    /** Returns the configuration of the image that an archive begins with. It reads no further. */
    static byte[] imageConfigurationIn(InputStream from) throws IOException {
        DataInputStream in = new DataInputStream(from);
        String image = entryOfSource(0);
        Declaration.require(
                in.read() == FOLDER
                        && in.readUTF().equals(image)
                        && in.readLong() == 0
                        && in.read() == FILE
                        && in.readUTF().equals(image + "/" + Dockerfile.CONFIGURATION),
                "it is no image");
        long size = in.readLong();
        Declaration.require(size >= 0 && size <= CONFIGURATION_BYTES_MAX, "its configuration is larger than 512 KiB");
        return in.readNBytes((int) size);
    }

    /** @param last the name of its previous entry */
    private record OpenFolder(String prefix, Bytes last) {}

    /** An entry's parent must be a folder of the archive, so nothing is written through a link. The order excludes duplicates. */
    private static void requireInOpenFolder(String path, Deque<OpenFolder> folders) {
        String parent = path.substring(0, path.lastIndexOf('/') + 1);
        Bytes name = Bytes.utf8(path.substring(parent.length()));
        while (!folders.isEmpty() && !folders.element().prefix.equals(parent)) {
            folders.pop();
        }
        Declaration.require(
                !folders.isEmpty()
                        && name.compareTo(folders.pop().last) > 0
                        && name.length() <= NAME_BYTES_MAX
                        && path.length() <= PATH_LENGTH_MAX
                        && !name.toUtf8().matches("(?s)\\.{1,2}|.*\0.*"),
                "it has a path that is invalid, or out of order");
        folders.push(new OpenFolder(parent, name));
    }

    private static void readEntry(DataInputStream in, int type, String name, long size, Optional<Path> to)
            throws IOException {
        switch (type) {
            case FOLDER -> {
                if (to.isPresent()) {
                    permit(Files.createDirectory(to.get()), true);
                }
            }
            case LINK -> {
                String target = Bytes.wrap(in.readNBytes((int) size)).toUtf8();
                requireInside(name, target);
                if (to.isPresent()) {
                    Files.createSymbolicLink(to.get(), Path.of(target));
                }
            }
            case FILE, EXECUTABLE -> {
                // Skipping would bypass the caller's digest.
                try (OutputStream out = to.isEmpty()
                        ? OutputStream.nullOutputStream()
                        : Files.newOutputStream(to.get(), StandardOpenOption.CREATE_NEW)) {
                    byte[] buffer = new byte[(int) Math.min(size, 1 << 16)];
                    for (long left = size; left > 0; left -= buffer.length) {
                        int length = (int) Math.min(left, buffer.length);
                        in.readFully(buffer, 0, length);
                        out.write(buffer, 0, length);
                    }
                }
                if (to.isPresent()) {
                    permit(to.get(), type == EXECUTABLE);
                }
            }
            default -> throw new IllegalArgumentException("it has an entry of an unknown type");
        }
    }

    private static void permit(Path path, boolean executable) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(executable ? "rwxr-xr-x" : "rw-r--r--"));
    }
}
