package meridian.bench.edge;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import meridian.base.Clock;
import meridian.bench.BenchFailure;
import meridian.bench.Traffic;
import meridian.bench.process.Binaries;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.Cleanup;
import meridian.bench.process.Folders;
import meridian.bench.report.Window;
import org.HdrHistogram.Histogram;

/** Traffic from nghttp2's load generator, which logs each request to a file. */
final class H2load implements Traffic {
    private static final long LATENCY_NANOS_MAX = Duration.ofMinutes(2).toNanos();
    private static final int SIGNIFICANT_DIGITS = 3;
    private static final String SUCCESS = "200";

    private final ChildProcess process;
    private final Cleanup.Step stop;
    private final Path notes;
    private final Clock clock;
    private long openedMicros;

    /**
     * The installed program.
     *
     * @param folder for its request logs
     */
    record Tool(Path binary, Path folder, Cleanup cleanup, Clock clock) {
        static Tool installed(Path folder, Cleanup cleanup, Clock clock) {
            return new Tool(Binaries.installed("h2load", "nghttp2-client"), folder, cleanup, clock);
        }

        /** A file that options can name. */
        Path file(String name, String content) {
            return Folders.write(folder.resolve(name), content);
        }

        /** @param options the h2load options */
        H2load begin(String name, List<String> options) {
            Path notes = file(name + ".log", "");
            List<String> command = new ArrayList<>(List.of(binary.toString(), "--log-file=" + notes));
            command.addAll(options);
            return new H2load(
                    ChildProcess.start(command, _ -> true, Map.of(), folder.resolve(name + ".out")), notes, this);
        }
    }

    private H2load(ChildProcess process, Path notes, Tool tool) {
        this.process = process;
        this.stop = tool.cleanup.later(process::close);
        this.notes = notes;
        this.clock = tool.clock;
    }

    @Override
    public void run(Duration duration) {
        process.requireAliveFor(duration);
    }

    @Override
    public void openWindow() {
        openedMicros = nowMicros();
    }

    /** Requests are logged with their wall-clock start, by the same clock. */
    @Override
    public Window closeWindow() {
        long closedMicros = nowMicros();
        close();
        Window window = window(notes, openedMicros, closedMicros);
        if (window.operations() == 0) {
            throw new BenchFailure("No request succeeded: " + window.errors() + ". See the logs of the gateway.");
        }
        return window;
    }

    /** The requests that ended between two moments. Each is a line with its start, status and duration. */
    static Window window(Path notes, long openedMicros, long closedMicros) {
        Histogram latencies = new Histogram(LATENCY_NANOS_MAX, SIGNIFICANT_DIGITS);
        Map<String, Long> errors = new TreeMap<>();
        try (BufferedReader lines = Files.newBufferedReader(notes)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String[] fields = line.split("\t", -1);
                if (fields.length < 3) {
                    continue; // It was stopped while writing this line.
                }
                long tookMicros = Long.parseLong(fields[2]);
                long ended = Long.parseLong(fields[0]) + tookMicros;
                if (ended < openedMicros || ended >= closedMicros) {
                    continue;
                }
                if (fields[1].equals(SUCCESS)) {
                    latencies.recordValue(Math.min(TimeUnit.MICROSECONDS.toNanos(tookMicros), LATENCY_NANOS_MAX));
                } else {
                    errors.merge("status " + fields[1], 1L, Long::sum);
                }
            }
        } catch (IOException e) {
            throw new BenchFailure("Cannot read the log of h2load: " + e.getMessage(), e);
        }
        return new Window(latencies, Duration.of(closedMicros - openedMicros, ChronoUnit.MICROS), errors);
    }

    private long nowMicros() {
        return TimeUnit.NANOSECONDS.toMicros(clock.unixNanos());
    }

    @Override
    public List<Long> processIds() {
        return List.of(process.id());
    }

    @Override
    public void close() {
        stop.close();
    }
}
