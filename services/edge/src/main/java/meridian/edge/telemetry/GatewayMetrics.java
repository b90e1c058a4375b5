package meridian.edge.telemetry;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import meridian.base.Address;
import meridian.edge.balance.Endpoint;
import meridian.server.Json;

/** Request metrics by route and by endpoint. */
public final class GatewayMetrics implements RequestObserver {
    /** Endpoint churn must not exhaust the memory. */
    private static final int ENDPOINTS_MAX = 10_000;

    private final MeterRegistry registry;
    private final Map<String, Route> routes = new ConcurrentHashMap<>();
    private final Map<String, CacheMetrics> caches = new ConcurrentHashMap<>();
    private final Map<Name, Measured> endpoints = new ConcurrentHashMap<>();

    public GatewayMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    /** Identifies an endpoint that is removed and added again, so that its counters continue. */
    private record Name(String service, Address address) {
        Tags tags() {
            return Tags.of("service", service, "endpoint", address.toString());
        }
    }

    private record Route(RequestMetrics requests, Counter bytesIn, Counter bytesOut) {
        void add(Entry entry) {
            requests.add(entry);
            if (entry.bytesIn() > 0) {
                bytesIn.increment((double) entry.bytesIn());
            }
            bytesOut.increment((double) entry.bytesOut());
        }
    }

    private static final class Measured {
        private final RequestMetrics requests;
        private volatile Endpoint latest;

        private Measured(RequestMetrics requests, Endpoint first) {
            this.requests = requests;
            this.latest = first;
        }

        private void add(Entry entry, Endpoint endpoint) {
            requests.add(entry);
            if (latest != endpoint) {
                latest = endpoint;
            }
        }
    }

    @Override
    public void ended(Entry entry) {
        route(entry.route()).add(entry);
        if (entry instanceof RequestEntry request && request.cache() != CacheResult.NONE) {
            CacheMetrics known = caches.get(entry.route());
            (known == null ? caches.computeIfAbsent(entry.route(), name -> CacheMetrics.of(registry, name)) : known)
                    .add(request);
        }
        Endpoint endpoint = entry.endpoint();
        if (endpoint != null) {
            Name name = new Name(entry.service(), endpoint.place().address());
            Measured measured = endpoints.get(name);
            if (measured == null && endpoints.size() < ENDPOINTS_MAX) {
                measured = endpoints.computeIfAbsent(name, _ -> measured(name, endpoint));
            }
            if (measured != null) {
                measured.add(entry, endpoint);
            }
        }
    }

    private Route route(String name) {
        Route known = routes.get(name);
        return known == null ? routes.computeIfAbsent(name, this::measured) : known;
    }

    private Route measured(String route) {
        Tags tags = Tags.of("route", route);
        return new Route(
                RequestMetrics.of(
                        registry,
                        "meridian.edge.requests",
                        "Completed requests, by status class",
                        "meridian.edge.request",
                        "Time from the request headers to the end of the response",
                        tags),
                bytes(tags.and("direction", "in")),
                bytes(tags.and("direction", "out")));
    }

    private Counter bytes(Tags tags) {
        return Counter.builder("meridian.edge.bytes")
                .description("Bytes of requests (in) and responses (out), without headers")
                .tags(tags)
                .register(registry);
    }

    private Measured measured(Name name, Endpoint endpoint) {
        RequestMetrics requests = RequestMetrics.of(
                registry,
                "meridian.edge.endpoint.requests",
                "Requests by the last endpoint tried",
                "meridian.edge.endpoint",
                "Time from the request headers to the end of the response, by the last endpoint tried",
                name.tags());
        return new Measured(requests, endpoint);
    }

    /** Cumulative counters for status tables. Callers subtract two samples to get rates. */
    public ObjectNode status() {
        ObjectNode status = Json.object();
        ArrayNode byRoute = status.putArray("routes");
        routes.forEach((name, route) -> {
            ObjectNode node = byRoute.addObject().put("route", name);
            route.requests.describe(node);
            Optional.ofNullable(caches.get(name))
                    .map(CacheMetrics::counters)
                    .ifPresent(cache -> node.putObject("cache")
                            .put("lookups", cache.lookups())
                            .put("hits", cache.hits())
                            .put("savedBytes", cache.savedBytes()));
        });
        ArrayNode byEndpoint = status.putArray("endpoints");
        endpoints.forEach((name, measured) -> measured.requests.describe(byEndpoint
                .addObject()
                .put("service", name.service)
                .put("endpoint", name.address.toString())
                .put("inFlight", measured.latest.inFlight())));
        return status;
    }

    /** Of all routes. */
    public CacheCounters cacheCounters() {
        return caches.values().stream().map(CacheMetrics::counters).reduce(CacheCounters.NONE, CacheCounters::plus);
    }
}
