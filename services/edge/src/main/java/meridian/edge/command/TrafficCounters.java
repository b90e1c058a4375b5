package meridian.edge.command;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import meridian.command.Durations;

/**
 * What a gateway has counted of a route or an endpoint, since its start or between two looks at it.
 *
 * @param errors requests that got no answer, or one from 500 on
 * @param times how many requests took no longer than so many seconds
 */
record TrafficCounters(long requests, long errors, Map<Double, Long> times) {
    static final TrafficCounters NOTHING = new TrafficCounters(0, 0, Map.of());

    static TrafficCounters of(JsonNode json) {
        Map<Double, Long> times = new TreeMap<>();
        json.path("times")
                .forEach(bucket ->
                        times.put(bucket.path(0).asDouble(), bucket.path(1).asLong()));
        return new TrafficCounters(json.path("requests").asLong(), json.path("errors").asLong(), times);
    }

    TrafficCounters plus(TrafficCounters other) {
        Map<Double, Long> sums = new TreeMap<>(times);
        other.times.forEach((end, count) -> sums.merge(end, count, Long::sum));
        return new TrafficCounters(requests + other.requests, errors + other.errors, sums);
    }

    /** What came after an earlier look; all of it if the gateway has begun to count anew. */
    TrafficCounters since(TrafficCounters earlier) {
        if (requests < earlier.requests) {
            return this;
        }
        Map<Double, Long> differences = new TreeMap<>();
        times.forEach((end, count) -> differences.put(end, count - earlier.times.getOrDefault(end, 0L)));
        return new TrafficCounters(requests - earlier.requests, errors - earlier.errors, differences);
    }

    /** The time that this part of the requests did not exceed, taking those between two bounds to be spread evenly. */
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
