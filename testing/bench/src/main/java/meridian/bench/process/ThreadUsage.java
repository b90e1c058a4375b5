package meridian.bench.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The processor time of each thread of some processes, by the thread's folder in {@code /proc}. */
public record ThreadUsage(Map<Path, Usage> threads) {
    private static final int POOLS_SHOWN = 6;

    /**
     * @param pool the thread's name, with {@code #} for each number
     * @param runs how often it was scheduled
     */
    public record Usage(String pool, long nanos, long runs) {}

    public static ThreadUsage of(List<Long> processIds) {
        Map<Path, Usage> threads = new HashMap<>();
        for (long id : processIds) {
            try (Stream<Path> folders = Files.list(Path.of("/proc/" + id + "/task"))) {
                folders.forEach(folder -> read(folder, threads));
            } catch (IOException | UncheckedIOException _) {
                // The process has exited.
            }
        }
        return new ThreadUsage(threads);
    }

    private static void read(Path folder, Map<Path, Usage> into) {
        try {
            String name = Files.readString(folder.resolve("comm"), StandardCharsets.ISO_8859_1)
                    .strip();
            String[] counts =
                    Files.readString(folder.resolve("schedstat")).strip().split(" ", -1);
            // Linux keeps 15 characters, and Ratis' names begin with the member's id.
            String pool = name.contains("@") ? "ratis" : name.replaceAll("\\d+", "#");
            into.put(folder, new Usage(pool, Long.parseLong(counts[0]), Long.parseLong(counts[2])));
        } catch (IOException _) {
            // The thread has exited.
        }
    }

    /** Without the threads that have exited meanwhile. */
    public ThreadUsage since(ThreadUsage earlier) {
        Map<Path, Usage> difference = new HashMap<>(threads);
        earlier.threads.forEach((id, before) -> difference.computeIfPresent(
                id, (_, now) -> new Usage(now.pool, now.nanos - before.nanos, now.runs - before.runs)));
        return new ThreadUsage(difference);
    }

    public long nanos() {
        return threads.values().stream().mapToLong(Usage::nanos).sum();
    }

    public long runs() {
        return threads.values().stream().mapToLong(Usage::runs).sum();
    }

    /** The busiest pools, each with its share of the time, its active threads, and the share of the busiest one. */
    public String shares() {
        double percent = nanos() / 100.0;
        return threads.values().stream()
                .filter(thread -> thread.nanos > 0)
                .collect(Collectors.groupingBy(Usage::pool, Collectors.summarizingLong(Usage::nanos)))
                .entrySet()
                .stream()
                .filter(pool -> pool.getValue().getSum() >= percent)
                .sorted(Comparator.comparingLong(pool -> -pool.getValue().getSum()))
                .limit(POOLS_SHOWN)
                .map(pool -> String.format(
                        Locale.ROOT,
                        "`%s` %.0f %% (%d ≤ %.0f %%)",
                        pool.getKey(),
                        pool.getValue().getSum() / percent,
                        pool.getValue().getCount(),
                        pool.getValue().getMax() / percent))
                .collect(Collectors.joining(", "));
    }
}
