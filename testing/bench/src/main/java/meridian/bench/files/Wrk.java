package meridian.bench.files;

import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.bench.BenchFailure;
import meridian.bench.Lines;
import meridian.bench.Traffic;
import meridian.bench.process.ChildProcess;
import meridian.bench.report.Window;
import org.HdrHistogram.Histogram;

/** Traffic from wrk with {@code objects.lua}. It reports only when it exits, so a window restarts it. */
final class Wrk implements Traffic {
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);
    private static final int FIRST_QUANTILE = 3;

    private final List<String> command;
    private final Path output;
    private ChildProcess process;

    Wrk(List<String> command, Path output) {
        this.command = command;
        this.output = output;
        this.process = start();
    }

    private ChildProcess start() {
        return ChildProcess.start(
                command,
                _ -> true,
                Map.of("RUN", Long.toHexString(Machine.randomness().nextLong())),
                output);
    }

    @Override
    public void run(Duration duration) {
        process.requireAliveFor(duration);
    }

    @Override
    public void openWindow() {
        process.close();
        process = start();
    }

    @Override
    public Window closeWindow() {
        var _ = ChildProcess.output(List.of("sh", "-c", "kill -INT " + process.id()), EXIT_TIMEOUT);
        process.awaitSuccess(EXIT_TIMEOUT);
        String report = Bytes.wrap(Machine.disk().read(output)).toUtf8();
        return window(Lines.behind("result ", report.lines())
                .orElseThrow(() -> new BenchFailure("wrk has failed: " + report)));
    }

    /** @param result the duration, the successes, the errors, and equally spaced quantiles; times are in microseconds */
    private static Window window(String result) {
        long[] numbers = Stream.of(result.split(" ")).mapToLong(Long::parseLong).toArray();
        long successes = numbers[1];
        Histogram latencies = new Histogram(3);
        for (long i = 0; i < successes; i++) {
            latencies.recordValue(
                    1000 * numbers[FIRST_QUANTILE + (int) (i * (numbers.length - FIRST_QUANTILE) / successes)]);
        }
        return new Window(
                latencies,
                Duration.of(numbers[0], ChronoUnit.MICROS),
                numbers[2] == 0 ? Map.of() : Map.of("an error status or a socket error", numbers[2]));
    }

    @Override
    public List<Long> processIds() {
        return List.of(process.id());
    }

    @Override
    public void close() {
        process.close();
    }
}
