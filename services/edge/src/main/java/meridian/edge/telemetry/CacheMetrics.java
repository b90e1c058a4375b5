package meridian.edge.telemetry;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import meridian.server.config.Kind;

/** The cache counters of one route. */
record CacheMetrics(Map<CacheResult, Counter> requests, Counter savedBytes) {
    static CacheMetrics of(MeterRegistry registry, String route) {
        Map<CacheResult, Counter> requests = new EnumMap<>(CacheResult.class);
        for (CacheResult result : EnumSet.complementOf(EnumSet.of(CacheResult.NONE))) {
            requests.put(
                    result,
                    Counter.builder("meridian.edge.cache.requests")
                            .description("Requests of routes with a cache, by result")
                            .tags("route", route, "result", Kind.written(result))
                            .register(registry));
        }
        return new CacheMetrics(
                requests,
                Counter.builder("meridian.edge.cache.saved.bytes")
                        .description("Bytes of responses that the origin did not have to send")
                        .tags("route", route)
                        .register(registry));
    }

    void add(RequestEntry entry) {
        Objects.requireNonNull(requests.get(entry.cache())).increment();
        if (entry.cache().savesBody()) {
            savedBytes.increment((double) entry.bytesOut());
        }
    }

    /** Requests that bypass the cache are not lookups. */
    CacheCounters counters() {
        long hits = Stream.of(CacheResult.values())
                .filter(CacheResult::savesBody)
                .mapToLong(this::count)
                .sum();
        return new CacheCounters(hits + count(CacheResult.MISS), hits, Math.round(savedBytes.count()));
    }

    private long count(CacheResult result) {
        return Math.round(Objects.requireNonNull(requests.get(result)).count());
    }
}
