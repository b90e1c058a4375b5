package meridian.edge.service;

import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * Circuit breaker limits. Requests beyond them are refused at once, because a queue would only add latency.
 *
 * @param requestsMax in flight for the whole service
 * @param endpointRequestsMax in flight per endpoint
 * @param connectionsMax per endpoint; with HTTP/1.1 this also limits the requests in flight
 */
public record CircuitBreakerConfig(int requestsMax, int endpointRequestsMax, int connectionsMax) {
    public static CircuitBreakerConfig read(Fields fields) {
        return new CircuitBreakerConfig(
                fields.value("requests-max", Kinds.COUNT, "10000", "Maximum requests in flight for the whole service."),
                fields.value("endpoint-requests-max", Kinds.COUNT, "5000", "Maximum requests in flight per endpoint."),
                fields.value("connections-max", Kinds.COUNT, "5000", "Maximum connections per endpoint."));
    }

    /** The limit that one more request to an endpoint hits first. */
    Bound endpointBound(Protocol protocol) {
        boolean connectionsBind = protocol == Protocol.HTTP1 && connectionsMax < endpointRequestsMax;
        return connectionsBind
                ? new Bound("breaker.connections-max", connectionsMax)
                : new Bound("breaker.endpoint-requests-max", endpointRequestsMax);
    }

    record Bound(String name, int max) {}
}
