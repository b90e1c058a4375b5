package meridian.server.sandbox;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Machine;

/**
 * Finds the processes of a child in {@code /proc}, where there are no cgroups. Parents, groups and sessions would not do, since a process can
 * leave all of them. Instead each child gets a random mark as its limit for file locks, which Linux has long ignored. Its descendants
 * inherit the limit, and the sandbox keeps them from changing it.
 */
final class ProcessTable {
    private static final Path PROC = Path.of("/proc");

    private static final Duration CACHE_AGE_MAX = Duration.ofSeconds(2);

    private Map<Long, String> marks = Map.of();
    private long scannedNanos;

    record Entry(long pid, long group, long session, int threads) {
        /** Returns nothing if the process has ended. */
        static Optional<Entry> of(long pid) {
            String stat = read(PROC.resolve(pid + "/stat"));
            // The process chooses its name, which may contain spaces and parentheses.
            String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
            // The first thread of a process that still runs may be a zombie.
            return fields.length < 18 || (fields[0].equals("Z") && fields[17].equals("1"))
                    ? Optional.empty()
                    : Optional.of(new Entry(
                            pid, Long.parseLong(fields[2]), Long.parseLong(fields[3]), Integer.parseInt(fields[17])));
        }

        /** Returns its resident memory without mapped files and shared memory. The status of a first thread that has ended has none. */
        long anonymousBytes() {
            Path folder = PROC.resolve(Long.toString(pid));
            long bytes = kibibytes(read(folder.resolve("status")), "RssAnon:") << 10;
            return bytes > 0 || threads < 2
                    ? bytes
                    : PathRules.entries(folder.resolve("task")).stream()
                            .limit(2)
                            .mapToLong(task -> kibibytes(read(task.resolve("status")), "RssAnon:") << 10)
                            .max()
                            .orElse(0);
        }

        /** Returns the process's anonymous memory, with only its share of inherited pages. It is slow to measure. */
        long proportionalBytes() {
            long bytes = kibibytes(read(PROC.resolve(pid + "/smaps_rollup")), "Pss_Anon:") << 10;
            return bytes > 0 ? bytes : anonymousBytes();
        }
    }

    /** Returns the number in the line that begins with the label, or 0. */
    static long kibibytes(String text, String label) {
        // The name of a process may contain a carriage return.
        return Stream.of(text.split("\n"))
                .filter(line -> line.startsWith(label))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    /** Returns an empty text if the file cannot be read, as those of a process that has ended. */
    static String read(Path file) {
        // Files.readString would first read a single byte, after which a file in /proc/sys has no more.
        try (InputStream input = Files.newInputStream(file)) {
            return new String(input.readNBytes(Integer.MAX_VALUE), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return "";
        }
    }

    /**
     * Returns the processes with the mark, possibly without the first one, which sets it only after its start.
     *
     * @param ageMax an earlier scan is used again if it is younger than this
     */
    synchronized List<Long> marked(long mark, Duration ageMax) {
        if (marks.isEmpty() || Machine.ticker().since(scannedNanos).compareTo(ageMax) >= 0) {
            scan();
        }
        String wanted = Long.toString(mark);
        return marks.entrySet().stream()
                .filter(each -> each.getValue().equals(wanted))
                .map(Map.Entry::getKey)
                .toList();
    }

    private void scan() {
        // After a pause a pid may belong to another process.
        Map<Long, String> known = Machine.ticker().since(scannedNanos).compareTo(CACHE_AGE_MAX) < 0 ? marks : Map.of();
        scannedNanos = Machine.ticker().nanos();
        marks = PathRules.entries(PROC).stream()
                .map(each -> String.valueOf(each.getFileName()))
                .filter(name -> Character.isDigit(name.charAt(0)))
                .map(Long::valueOf)
                .collect(Collectors.toMap(
                        pid -> pid,
                        pid -> Objects.requireNonNullElseGet(
                                known.get(pid), () -> limit(PROC.resolve(pid + "/limits"), "Max file locks"))));
    }

    /** Returns a soft limit as it is written in the file. */
    static String limit(Path file, String label) {
        return read(file)
                .lines()
                .filter(line -> line.startsWith(label))
                .map(line -> line.substring(label.length()).strip().split(" ", 2)[0])
                .findFirst()
                .orElse("");
    }
}
