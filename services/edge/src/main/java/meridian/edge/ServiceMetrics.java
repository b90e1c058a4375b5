package meridian.edge;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import meridian.edge.service.Service;
import meridian.edge.service.ServiceStatus;
import meridian.server.Metrics;

/** Prometheus gauges for a gateway's current services, registered for the gateway's lifetime. */
final class ServiceMetrics implements AutoCloseable {
    private final List<Runnable> reported;

    ServiceMetrics(Metrics metrics, Supplier<Map<String, Service>> services) {
        this.reported = List.of(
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
}
