package meridian.edge.telemetry;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Metrics of one group of requests.
 *
 * @param responses by the first digit of the status; index 0 counts requests without a response
 */
record RequestMetrics(List<Counter> responses, Timer times) {
    private static final List<String> CLASSES = List.of("none", "1xx", "2xx", "3xx", "4xx", "5xx");
    private static final int CLASS_SIZE = 100;
    /** From 16 µs to about two minutes, each twice the one before. */
    private static final Duration[] BUCKETS = IntStream.rangeClosed(4, 27)
            .mapToObj(doublings -> Duration.ofNanos(1_000L << doublings))
            .toArray(Duration[]::new);

    static RequestMetrics of(
            MeterRegistry registry, String counted, String ofCounted, String timed, String ofTimed, Tags tags) {
        Stream<Counter> responses = CLASSES.stream()
                .map(response -> Counter.builder(counted)
                        .description(ofCounted)
                        .tags(tags.and("answer", response))
                        .register(registry));
        Timer times = Timer.builder(timed)
                .description(ofTimed)
                .tags(tags)
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
        return new RequestMetrics(responses.toList(), times);
    }

    void add(Entry entry) {
        boolean isWhole = entry.result() == Entry.Result.COMPLETE;
        responses
                .get(isWhole ? Math.min(entry.status() / CLASS_SIZE, CLASSES.size() - 1) : 0)
                .increment();
        times.record(entry.endedNanos(), TimeUnit.NANOSECONDS);
    }

    void describe(ObjectNode node) {
        node.put("requests", times.count())
                .put(
                        "errors",
                        Math.round(responses.getFirst().count()
                                + responses.getLast().count()));
        ArrayNode buckets = node.putArray("times");
        for (CountAtBucket bucket : times.takeSnapshot().histogramCounts()) {
            buckets.addArray().add(bucket.bucket(TimeUnit.SECONDS)).add(Math.round(bucket.count()));
        }
    }
}
