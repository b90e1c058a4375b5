package meridian.edge.command;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import meridian.command.Durations;

/**
 * Traffic counters of a route or an endpoint, since the start or between two samples.
 *
 * @param errors requests without a response or with a status of 500 or above
 * @param times cumulative request counts by latency bound in seconds
 */
record TrafficCounters(long requests, long errors, Map<Double, Long> times) {
    static final TrafficCounters NOTHING = new TrafficCounters(0, 0, Map.of());

    static TrafficCounters of(JsonNode json) {
        Map<Double, Long> times = new TreeMap<>();
        json.path("times")
                .forEach(bucket ->
                        times.put(bucket.path(0).asDouble(), bucket.path(1).asLong()));
        return new TrafficCounters(
                json.path("requests").asLong(), json.path("errors").asLong(), times);
    }

    TrafficCounters plus(TrafficCounters other) {
        Map<Double, Long> sums = new TreeMap<>(times);
        other.times.forEach((end, count) -> sums.merge(end, count, Long::sum));
        return new TrafficCounters(requests + other.requests, errors + other.errors, sums);
    }

    /** The difference from an earlier sample; everything if the counters were reset. */
    TrafficCounters since(TrafficCounters earlier) {
        if (requests < earlier.requests) {
            return this;
        }
        Map<Double, Long> differences = new TreeMap<>();
        times.forEach((end, count) -> differences.put(end, count - earlier.times.getOrDefault(end, 0L)));
        return new TrafficCounters(requests - earlier.requests, errors - earlier.errors, differences);
    }

    /** A latency quantile, interpolated linearly within its bucket. */
    Duration quantile(double part) {
        long all = times.values().stream().mapToLong(Long::longValue).max().orElse(0);
        double wanted = part * all;
        double begin = 0;
        long before = 0;
        for (Map.Entry<Double, Long> bucket : times.entrySet()) {
            double end = bucket.getKey();
            long count = bucket.getValue();
            if (count > before && count >= wanted) {
                return Durations.ofSeconds(begin + (end - begin) * (wanted - before) / (count - before));
            }
            begin = end;
            before = count;
        }
        return Duration.ZERO;
    }
}
