package meridian.console.history;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import meridian.component.Chart;
import meridian.component.Meters;

/** Samples chart metrics from the node's meters. Cumulative counters become deltas since the last sample. */
final class ChartSampler {
    private static final double PERCENT = 100;
    private static final double SLOWEST = 0.99;

    private final MeterRegistry registry;
    private final List<Chart> metrics;
    private final Map<Meters, Double> counts = new HashMap<>();
    private final Map<Meters, NavigableMap<Double, Double>> buckets = new HashMap<>();

    ChartSampler(MeterRegistry registry, List<Chart> metrics) {
        this.registry = registry;
        this.metrics = metrics;
    }

    /**
     * @param seconds since the last sample; NaN for the first
     * @return by name; NaN if unknown
     */
    Map<String, Double> poll(double seconds) {
        Map<Meters, Double> before = Map.copyOf(counts);
        Map<String, Double> read = new LinkedHashMap<>();
        for (Chart metric : metrics) {
            read.put(metric.name(), read(metric.reading(), before, seconds));
        }
        return read;
    }

    private double read(Chart.Reading reading, Map<Meters, Double> before, double seconds) {
        return switch (reading) {
            case Chart.Reading.Now(Meters meters, double scale) -> meters.now(registry) * scale;
            case Chart.Reading.Rate(Meters meters) -> more(meters, before) / seconds;
            case Chart.Reading.Share(Meters part, Meters whole) -> {
                double some = more(part, before);
                double all = more(whole, before);
                yield all > 0 ? PERCENT * some / all : Double.NaN;
            }
            case Chart.Reading.Slowest(Meters timers, double scale) -> slowest(timers) * scale;
        };
    }

    private double more(Meters meters, Map<Meters, Double> before) {
        double count = meters.count(registry);
        counts.put(meters, count);
        return before.containsKey(meters) ? count - before.get(meters) : Double.NaN;
    }

    /** Returns the 99th percentile of the timers' durations since the last sample, in seconds. */
    private double slowest(Meters timers) {
        NavigableMap<Double, Double> now = new TreeMap<>();
        timers.in(registry)
                .filter(Timer.class::isInstance)
                .map(Timer.class::cast)
                .forEach(timer -> {
                    for (CountAtBucket bucket : timer.takeSnapshot().histogramCounts()) {
                        now.merge(bucket.bucket(TimeUnit.SECONDS), bucket.count(), Double::sum);
                    }
                });
        NavigableMap<Double, Double> before = buckets.put(timers, now);
        return before == null ? Double.NaN : quantile(before, now);
    }

    /**
     * Interpolates linearly within the bucket.
     *
     * @param before cumulative histogram counts by upper bound
     */
    static double quantile(NavigableMap<Double, Double> before, NavigableMap<Double, Double> now) {
        double all = now.isEmpty() ? 0 : since(before, now.lastEntry());
        double wanted = SLOWEST * all;
        double lower = 0;
        double below = 0;
        for (Map.Entry<Double, Double> bucket : now.entrySet()) {
            double count = since(before, bucket);
            if (all > 0 && count >= wanted) {
                boolean isOpen = Double.isInfinite(bucket.getKey());
                return isOpen ? lower : lower + (bucket.getKey() - lower) * (wanted - below) / (count - below);
            }
            lower = bucket.getKey();
            below = count;
        }
        return Double.NaN;
    }

    private static double since(NavigableMap<Double, Double> before, Map.Entry<Double, Double> bucket) {
        return bucket.getValue() - before.getOrDefault(bucket.getKey(), 0.0);
    }
}
