package meridian.bench.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.bench.BenchFailure;

/**
 * The memory that processes need, to the kilobyte. For most that is their resident size. A JVM's heap stays resident
 * once garbage has filled it, so there it is the live heap plus all non-heap memory.
 */
public final class ProcessMemory {
    private static final Duration COMMAND_WAIT_MAX = Duration.ofSeconds(30);

    /** As {@code [0x00000000f3800000, 0x0000000100000000)}, at times with a third address between them. */
    private static final Pattern HEAP_RANGE = Pattern.compile("\\[0x([0-9a-f]+), (?:0x[0-9a-f]+, )?0x([0-9a-f]+)\\)");

    private static final Pattern MAPPING = Pattern.compile("([0-9a-f]+)-([0-9a-f]+) .*");
    private static final String RESIDENT = "Rss:";
    private static final String TOTAL = "Total";

    private ProcessMemory() {}

    public static long bytes(List<Long> processIds) {
        return processIds.stream().mapToLong(ProcessMemory::bytes).sum();
    }

    private static long bytes(long processId) {
        Path folder = Path.of("/proc", Long.toString(processId));
        try {
            if (!folder.resolve("exe").toRealPath().endsWith("java")) {
                return outside(
                        new Heap(0, 0), Files.readAllLines(folder.resolve("smaps"), StandardCharsets.ISO_8859_1));
            }
            long alive = alive(request(processId, "GC.class_histogram"));
            Heap heap = heap(request(processId, "GC.heap_info"));
            return alive + outside(heap, Files.readAllLines(folder.resolve("smaps"), StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            throw new BenchFailure("Cannot read the memory of process " + processId + ": " + e.getMessage(), e);
        }
    }

    private static List<String> request(long processId, String question) {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        return ChildProcess.output(List.of(jcmd.toString(), Long.toString(processId), question), COMMAND_WAIT_MAX)
                .toList();
    }

    /** The address range of a Java heap, resident or not. */
    record Heap(long from, long to) {
        private boolean holds(long address) {
            return address >= from && address < to;
        }
    }

    /** From the first to the last address that the JVM names when it describes its heap. */
    static Heap heap(List<String> description) {
        long from = Long.MAX_VALUE;
        long to = 0;
        for (String line : description) {
            Matcher range = HEAP_RANGE.matcher(line);
            if (range.find()) {
                from = Math.min(from, Long.parseLong(range.group(1), 16));
                to = Math.max(to, Long.parseLong(range.group(2), 16));
            }
        }
        if (to == 0) {
            throw new BenchFailure("The JVM did not report its heap address: " + description);
        }
        return new Heap(from, to);
    }

    /** The last line of a class histogram: the word, the number of objects and their bytes. */
    static long alive(List<String> histogram) {
        return histogram.stream()
                .filter(line -> line.startsWith(TOTAL))
                .mapToLong(line -> Long.parseLong(line.strip().split(" +", -1)[2]))
                .findFirst()
                .orElseThrow(() -> new BenchFailure("The JVM did not count its objects: " + histogram));
    }

    /** What is resident of all mappings that are not in the heap. */
    static long outside(Heap heap, List<String> mappings) {
        long bytes = 0;
        boolean counts = false;
        for (String line : mappings) {
            Matcher mapping = MAPPING.matcher(line);
            if (mapping.matches()) {
                counts = !heap.holds(Long.parseUnsignedLong(mapping.group(1), 16));
            } else if (counts && line.startsWith(RESIDENT)) {
                bytes += 1024
                        * Long.parseLong(
                                line.replace(RESIDENT, "").replace("kB", "").strip());
            }
        }
        return bytes;
    }
}
