package meridian.bench.report;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/** The measurements of a closed loop between two moments; latencies are in nanoseconds. */
public record Window(Histogram latencies, Duration length, Map<String, Long> errors) {
    /** @param length of all together, which depends on whether they overlap */
    public static Window merge(List<Window> windows, Duration length) {
        Histogram latencies = new Histogram(windows.getFirst().latencies);
        Map<String, Long> errors = new TreeMap<>();
        for (Window window : windows) {
            latencies.add(window.latencies);
            window.errors.forEach((text, count) -> errors.merge(text, count, Long::sum));
        }
        return new Window(latencies, length, errors);
    }

    public long operations() {
        return latencies.getTotalCount();
    }

    public double operationsPerSecond() {
        return operations() * 1e9 / length.toNanos();
    }

    public double millisAt(double percentile) {
        return latencies.getValueAtPercentile(percentile) / 1e6;
    }

    public double maxMillis() {
        return latencies.getMaxValue() / 1e6;
    }
}
