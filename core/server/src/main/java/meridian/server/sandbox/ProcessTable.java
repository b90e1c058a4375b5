package meridian.server.sandbox;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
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

    private static final String LISTENING = "0A";
    private static final int OWN_DEPTH = depthOf(read(PROC.resolve("self/status")));

    private Map<Long, Labels> labels = Map.of();
    private long scannedNanos;

    /** @param root for a process that is at least two namespaces below the node, its nearest ancestor in the node's; otherwise 0 */
    private record Labels(String mark, long root) {
        static Labels of(long pid) {
            String mark = limit(PROC.resolve(pid + "/limits"), "Max file locks");
            String status = read(PROC.resolve(pid + "/status"));
            if (depthOf(status) < OWN_DEPTH + 2) {
                return new Labels(mark, 0);
            }
            long root = 0;
            while (depthOf(status) > OWN_DEPTH) {
                root = numberAfter(status, "PPid:");
                status = read(PROC.resolve(root + "/status"));
            }
            // An ancestor has just ended, so the process is looked at again.
            return new Labels(mark, status.isEmpty() ? -1 : root);
        }
    }

    /** Returns the number of namespaces in which a process has an id. */
    private static int depthOf(String status) {
        return Stream.of(status.split("\n"))
                .filter(line -> line.startsWith("NSpid:"))
                .mapToInt(line -> line.split("\t").length - 1)
                .sum();
    }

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
            long bytes = numberAfter(read(folder.resolve("status")), "RssAnon:") << 10;
            return bytes > 0 || threads < 2
                    ? bytes
                    : PathRules.entries(folder.resolve("task")).stream()
                            .limit(2)
                            .mapToLong(task -> numberAfter(read(task.resolve("status")), "RssAnon:") << 10)
                            .max()
                            .orElse(0);
        }

        boolean isNested() {
            return Labels.of(pid).root > 0;
        }

        /** Returns the listening TCP sockets of its network. */
        List<InetSocketAddress> listeners() {
            List<InetSocketAddress> found = new ArrayList<>();
            for (String table : List.of("tcp", "tcp6")) {
                try (BufferedReader lines = Files.newBufferedReader(PROC.resolve(pid + "/net/" + table))) {
                    lines.readLine();
                    // The listening sockets come first, and the others may be many.
                    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                        String[] fields = line.strip().split("[: ]+", -1);
                        if (!fields[5].equals(LISTENING)) {
                            break;
                        }
                        found.add(new InetSocketAddress(addressOf(fields[1]), HexFormat.fromHexDigits(fields[2])));
                    }
                } catch (IOException _) {
                    // The process has ended, or the kernel has no IPv6.
                }
            }
            return found;
        }

        /** The kernel prints each 32 bits as a number, in the byte order of the machine. */
        private static InetAddress addressOf(String hex) throws IOException {
            ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
            for (int i = 0; i < hex.length(); i += 2 * Integer.BYTES) {
                bytes.putInt(HexFormat.fromHexDigits(hex, i, i + 2 * Integer.BYTES));
            }
            return InetAddress.getByAddress(bytes.array());
        }

        /** Returns the process's anonymous memory, with only its share of inherited pages. It is slow to measure. */
        long proportionalBytes() {
            long bytes = numberAfter(read(PROC.resolve(pid + "/smaps_rollup")), "Pss_Anon:") << 10;
            return bytes > 0 ? bytes : anonymousBytes();
        }
    }

    /** Returns the number in the line that begins with the label, or 0. */
    static long numberAfter(String text, String label) {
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
    List<Long> marked(long mark, Duration ageMax) {
        String wanted = Long.toString(mark);
        return find(each -> each.mark.equals(wanted), ageMax);
    }

    /** Returns the processes of a {@link DelegatedProcess}. They cannot leave their namespace, and its helpers are outside of that. */
    List<Long> below(long root, Duration ageMax) {
        return find(each -> each.root == root, ageMax);
    }

    private synchronized List<Long> find(Predicate<Labels> test, Duration ageMax) {
        if (labels.isEmpty() || Machine.ticker().since(scannedNanos).compareTo(ageMax) >= 0) {
            scan();
        }
        return labels.entrySet().stream()
                .filter(each -> test.test(each.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private void scan() {
        // After a pause a pid may belong to another process.
        Map<Long, Labels> known = Machine.ticker().since(scannedNanos).compareTo(CACHE_AGE_MAX) < 0 ? labels : Map.of();
        scannedNanos = Machine.ticker().nanos();
        labels = new HashMap<>();
        for (Path folder : PathRules.entries(PROC)) {
            String name = String.valueOf(folder.getFileName());
            if (Character.isDigit(name.charAt(0))) {
                long pid = Long.parseLong(name);
                Labels old = known.get(pid);
                labels.put(pid, old == null || old.root < 0 ? Labels.of(pid) : old);
            }
        }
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
