package meridian.edge;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import meridian.edge.acme.AcmeCertificates;
import meridian.edge.cache.HttpCache;
import meridian.edge.service.Service;
import meridian.edge.service.ServiceStatus;
import meridian.server.Metrics;

/** Prometheus gauges for a gateway's current services, cache and certificate, registered for the gateway's lifetime. */
final class ServiceMetrics implements AutoCloseable {
    private final List<Runnable> reported;

    ServiceMetrics(Metrics metrics, Supplier<Map<String, Service>> services, CdnPlanner cdn) {
        this.reported = List.of(
                metrics.gauges(
                        "meridian_edge_cache_bytes",
                        "Size of the stored responses, and of those in transit",
                        "tier",
                        () -> of(
                                cdn,
                                now -> Map.of(
                                        "memory",
                                        (double) now.memoryBytes(),
                                        "disk",
                                        (double) now.diskBytes(),
                                        "buffers",
                                        (double) now.bufferBytes()))),
                metrics.gauges(
                        "meridian_edge_cache_objects",
                        "Stored responses and slices",
                        "tier",
                        () -> of(
                                cdn,
                                now -> Map.of(
                                        "memory", (double) now.memoryEntries(), "disk", (double) now.diskEntries()))),
                metrics.gauges(
                        "meridian_edge_certificate_expiry_timestamp_seconds",
                        "When the first certificate expires; 0 while one is missing",
                        "source",
                        () -> firstExpiry(cdn.acme())),
                metrics.gauges(
                        "meridian_edge_service_endpoints",
                        "Endpoints of the service",
                        "service",
                        () -> of(services.get(), now -> now.endpoints().size())),
                metrics.gauges(
                        "meridian_edge_service_endpoints_healthy",
                        "Endpoints of the service that are healthy or have no health checks",
                        "service",
                        () -> of(
                                services.get(),
                                now -> now.endpoints().stream()
                                        .filter(ServiceStatus.EndpointStatus::healthy)
                                        .count())),
                metrics.gauges(
                        "meridian_edge_service_active",
                        "Requests in flight to the service",
                        "service",
                        () -> of(services.get(), ServiceStatus::active)));
    }

    /** Another gateway may replace this one. */
    @Override
    public void close() {
        reported.forEach(Runnable::run);
    }

    private static Map<String, Double> of(Map<String, Service> services, ToDoubleFunction<ServiceStatus> number) {
        return services.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        service -> number.applyAsDouble(service.getValue().status())));
    }

    private static Map<String, Double> of(CdnPlanner cdn, Function<HttpCache.Usage, Map<String, Double>> numbers) {
        return cdn.cache().map(HttpCache::usage).map(numbers).orElse(Map.of());
    }

    private static Map<String, Double> firstExpiry(AcmeCertificates acme) {
        OptionalLong first = acme.all().stream()
                .mapToLong(each -> each.status().expires().orElse(Instant.EPOCH).getEpochSecond())
                .min();
        return first.isEmpty() ? Map.of() : Map.of("acme", (double) first.getAsLong());
    }
}
