package meridian.bench.autoscale;

import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;

/**
 * A load curve, linear between its points.
 *
 * @param points requests per second, by Unix time in milliseconds
 */
record Trace(NavigableMap<Long, Double> points) {
    /** A Monday, so that a trace in seconds begins a week. */
    public static final long ORIGIN = Instant.parse("2024-01-01T00:00:00Z").toEpochMilli();

    double at(long millis) {
        Map.Entry<Long, Double> before = points.floorEntry(millis);
        Map.Entry<Long, Double> after = points.higherEntry(millis);
        return before.getValue()
                + (after.getValue() - before.getValue())
                        * (millis - before.getKey())
                        / (after.getKey() - before.getKey());
    }

    public double peak() {
        return Collections.max(points.values());
    }
}
