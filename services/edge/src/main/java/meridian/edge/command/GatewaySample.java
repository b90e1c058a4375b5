package meridian.edge.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import meridian.base.Formats;
import meridian.command.Durations;
import meridian.edge.telemetry.CacheCounters;
import meridian.server.Json;

/**
 * A snapshot of a gateway's status.
 *
 * @param nanos when, by the ticker
 * @param routes by name
 * @param caches by the name of each route that has used its cache
 */
record GatewaySample(
        long nanos,
        long underWay,
        boolean draining,
        Map<String, TrafficCounters> routes,
        List<End> endpoints,
        Map<String, CacheCounters> caches) {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double MEDIAN = 0.5;
    private static final double NEARLY_ALL = 0.99;

    /** An endpoint of a service. */
    record End(String service, String address, long inFlight, String health, TrafficCounters counted) {
        boolean isSame(End other) {
            return service.equals(other.service) && address.equals(other.address);
        }
    }

    static GatewaySample of(JsonNode status, long nanos) {
        Map<String, TrafficCounters> routes = new TreeMap<>();
        status.path("routes").forEach(route -> routes.put(route.path("route").asText(), TrafficCounters.of(route)));
        Map<String, TrafficCounters> counted = new LinkedHashMap<>();
        // An endpoint that was removed and added again appears twice.
        status.path("endpoints")
                .forEach(each -> counted.merge(
                        key(each.path("service").asText(), each), TrafficCounters.of(each), TrafficCounters::plus));
        List<End> endpoints = new ArrayList<>();
        for (JsonNode service : status.path("services")) {
            String name = service.path("service").asText();
            for (JsonNode each : service.path("endpoints")) {
                endpoints.add(new End(
                        name,
                        each.path("endpoint").asText(),
                        each.path("inFlight").asLong(),
                        health(each),
                        counted.getOrDefault(key(name, each), TrafficCounters.NOTHING)));
            }
        }
        Map<String, CacheCounters> caches = new TreeMap<>();
        for (JsonNode route : status.path("routes")) {
            JsonNode cache = route.path("cache");
            if (cache.isObject()) {
                caches.put(
                        route.path("route").asText(),
                        new CacheCounters(
                                cache.path("lookups").asLong(),
                                cache.path("hits").asLong(),
                                cache.path("savedBytes").asLong()));
            }
        }
        return new GatewaySample(
                nanos,
                status.path("underWay").asLong(),
                status.path("draining").asBoolean(),
                routes,
                endpoints,
                caches);
    }

    private static String key(String service, JsonNode endpoint) {
        return service + " " + endpoint.path("endpoint").asText();
    }

    private static String health(JsonNode endpoint) {
        if (endpoint.path("drained").asBoolean()) {
            return "drained";
        }
        if (!endpoint.path("healthy").asBoolean()) {
            return "unhealthy";
        }
        double ejected = endpoint.path("ejectedSeconds").asDouble();
        return ejected > 0 ? "ejected for " + Math.round(Math.ceil(ejected)) + " s" : "healthy";
    }

    /** Each route's traffic since an earlier sample, with a header row. */
    List<List<String>> routeRows(GatewaySample earlier) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("ROUTE", "REQUESTS/S", "ERRORS/S", "P50", "P99"));
        routes.forEach((name, counted) -> {
            List<String> row = new ArrayList<>(List.of(name.isEmpty() ? "(none)" : name));
            row.addAll(cells(since(earlier, name, counted), seconds(earlier)));
            rows.add(row);
        });
        return rows;
    }

    /** The same for each route's cache. */
    List<List<String>> cacheRows(GatewaySample earlier) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("CACHED ROUTE", "LOOKUPS/S", "HIT RATE", "SAVED/S", "SAVED IN TOTAL"));
        caches.forEach((name, total) -> {
            CacheCounters recent = cacheSince(earlier, name);
            rows.add(List.of(
                    name,
                    String.format(Locale.ROOT, "%.1f", recent.lookups() / seconds(earlier)),
                    recent.lookups() == 0
                            ? "-"
                            : String.format(Locale.ROOT, "%.1f %%", 100.0 * recent.hits() / recent.lookups()),
                    Formats.bytes(Math.round(recent.savedBytes() / seconds(earlier))),
                    Formats.bytes(total.savedBytes())));
        });
        return rows;
    }

    private CacheCounters cacheSince(GatewaySample earlier, String route) {
        return caches.getOrDefault(route, CacheCounters.NONE)
                .since(earlier.caches.getOrDefault(route, CacheCounters.NONE));
    }

    /** The same for each endpoint, with its status. */
    List<List<String>> endpointRows(GatewaySample earlier) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("SERVICE", "ENDPOINT", "REQUESTS/S", "ERRORS/S", "P50", "P99", "IN FLIGHT", "HEALTH"));
        for (End end : endpoints) {
            List<String> row = new ArrayList<>(List.of(end.service, end.address));
            row.addAll(cells(since(earlier, end), seconds(earlier)));
            row.add(Long.toString(end.inFlight));
            row.add(end.health);
            rows.add(row);
        }
        return rows;
    }

    private static List<String> cells(TrafficCounters counted, double seconds) {
        boolean quiet = counted.requests() == 0;
        return List.of(
                String.format(Locale.ROOT, "%.1f", counted.requests() / seconds),
                String.format(Locale.ROOT, "%.1f", counted.errors() / seconds),
                quiet ? "-" : Durations.of(counted.quantile(MEDIAN)),
                quiet ? "-" : Durations.of(counted.quantile(NEARLY_ALL)));
    }

    private static TrafficCounters since(GatewaySample earlier, String route, TrafficCounters counted) {
        return counted.since(earlier.routes.getOrDefault(route, TrafficCounters.NOTHING));
    }

    private static TrafficCounters since(GatewaySample earlier, End end) {
        return end.counted.since(earlier.endpoints.stream()
                .filter(end::isSame)
                .map(End::counted)
                .findFirst()
                .orElse(TrafficCounters.NOTHING));
    }

    private double seconds(GatewaySample earlier) {
        return (nanos - earlier.nanos) / NANOS_PER_SECOND;
    }

    /** Machine-readable output. */
    ObjectNode json(GatewaySample earlier) {
        double seconds = seconds(earlier);
        ObjectNode json =
                Json.object().put("seconds", seconds).put("underWay", underWay).put("draining", draining);
        var byRoute = json.putArray("routes");
        routes.forEach((name, counted) ->
                describe(byRoute.addObject().put("route", name), since(earlier, name, counted), seconds));
        var byCache = json.putArray("caches");
        for (String name : caches.keySet()) {
            CacheCounters recent = cacheSince(earlier, name);
            byCache.addObject()
                    .put("route", name)
                    .put("lookupsPerSecond", recent.lookups() / seconds)
                    .put("hitsPerSecond", recent.hits() / seconds)
                    .put("savedBytesPerSecond", recent.savedBytes() / seconds);
        }
        var byEndpoint = json.putArray("endpoints");
        endpoints.forEach(end -> describe(
                byEndpoint
                        .addObject()
                        .put("service", end.service)
                        .put("endpoint", end.address)
                        .put("inFlight", end.inFlight)
                        .put("health", end.health),
                since(earlier, end),
                seconds));
        return json;
    }

    private static void describe(ObjectNode json, TrafficCounters counted, double seconds) {
        json.put("requestsPerSecond", counted.requests() / seconds)
                .put("errorsPerSecond", counted.errors() / seconds)
                .put("p50Seconds", Durations.seconds(counted.quantile(MEDIAN)))
                .put("p99Seconds", Durations.seconds(counted.quantile(NEARLY_ALL)));
    }
}
