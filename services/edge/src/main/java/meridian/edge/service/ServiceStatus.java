package meridian.edge.service;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.edge.balance.EndpointInfo;

/**
 * A snapshot of a service's status.
 *
 * @param active requests in flight
 * @param retries those that are not first attempts
 * @param limit the maximum in flight
 * @param panicking whether all endpoints get requests because too few are healthy
 */
public record ServiceStatus(
        String name, int active, int retries, int limit, boolean panicking, List<EndpointStatus> endpoints) {
    public ServiceStatus {
        endpoints = List.copyOf(endpoints);
    }

    /**
     * The status of an endpoint.
     *
     * @param healthy according to the health checks
     * @param drained whether an operator has drained it
     * @param ejectedFor the remaining ejection time, if any
     * @param errorRate of its recent requests, from 0 to 1
     * @param ended its completed requests
     * @param failed how many of these had no response or a server error
     */
    public record EndpointStatus(
            EndpointInfo place,
            boolean healthy,
            boolean drained,
            Optional<Duration> ejectedFor,
            int inFlight,
            Duration latency,
            double errorRate,
            long ended,
            long failed) {}
}
