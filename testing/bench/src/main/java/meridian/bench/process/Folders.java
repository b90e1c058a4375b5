package meridian.bench.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import meridian.bench.BenchFailure;

/** Creates and removes the folders of a benchmark. */
public final class Folders {
    /** {@code .out} is a Meridian node's standard output, which shows why it did not start. */
    private static final List<String> LOG_SUFFIXES = List.of(".out", ".log");

    private Folders() {}

    public static Path create(Path folder) {
        try {
            return Files.createDirectories(folder);
        } catch (IOException e) {
            throw new BenchFailure("Cannot create " + folder + ": " + e.getMessage(), e);
        }
    }

    public static Path createTemporary(Path parent) {
        try {
            return Files.createTempDirectory(Files.createDirectories(parent), "meridian-bench-");
        } catch (IOException e) {
            throw new BenchFailure("Cannot create a folder in " + parent + ": " + e.getMessage(), e);
        }
    }

    public static Path write(Path file, String text) {
        try {
            return Files.writeString(file, text);
        } catch (IOException e) {
            throw new BenchFailure("Cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    /** The names of a folder's entries. */
    public static List<String> names(Path folder) {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.map(entry -> entry.getFileName().toString()).toList();
        } catch (IOException e) {
            throw new BenchFailure("Cannot read " + folder + ": " + e.getMessage(), e);
        }
    }

    /** Deletes the folder recursively. */
    public static void delete(Path folder) {
        try (Stream<Path> deepestFirst = Files.walk(folder).sorted(Comparator.reverseOrder())) {
            for (Path path : (Iterable<Path>) deepestFirst::iterator) {
                Files.deleteIfExists(path);
            }
        } catch (IOException | UncheckedIOException e) {
            throw new BenchFailure("Cannot delete " + folder + ": " + e.getMessage(), e);
        }
    }

    /** Copies the logs under a folder, each named after its path. */
    public static void copyLogs(Path folder, Path target) {
        create(target);
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path log : (Iterable<Path>) all.filter(Folders::isLog)::iterator) {
                String name = folder.getFileName() + "-"
                        + folder.relativize(log).toString().replace('/', '-');
                Files.copy(log, target.resolve(name), StandardCopyOption.REPLACE_EXISTING);
            }
        } catch (IOException | UncheckedIOException e) {
            throw new BenchFailure("Cannot keep the logs of " + folder + " in " + target + ": " + e.getMessage(), e);
        }
    }

    private static boolean isLog(Path file) {
        return Files.isRegularFile(file) && LOG_SUFFIXES.stream().anyMatch(file.toString()::endsWith);
    }
}
