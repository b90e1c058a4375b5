package meridian.edge.service;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * Active health check settings.
 *
 * @param path for HTTP
 * @param host the Host header; the endpoint's address if absent
 * @param statuses that count as healthy; 200 to 299 if empty
 * @param text must occur in the first 32 KiB of the response body
 * @param grpcService the service to check; the whole server if empty
 * @param port if different from the traffic port
 * @param jitterPercent by how much an interval may be longer, so that gateways do not check in step
 * @param healthyAfter consecutive successes that mark it healthy; the very first success does so at once
 * @param unhealthyAfter consecutive failures that mark it unhealthy; a failed first check does so at once
 * @param checksMax concurrent checks
 * @param panicPercent if fewer are healthy, all get requests; 0 to do so only when none is
 */
public record HealthConfig(
        By by,
        String path,
        Optional<String> host,
        List<Integer> statuses,
        Optional<String> text,
        String grpcService,
        Optional<Integer> port,
        Duration interval,
        int jitterPercent,
        Duration timeout,
        int healthyAfter,
        int unhealthyAfter,
        int checksMax,
        int panicPercent) {
    private static final int GOOD_FROM = 200;
    private static final int GOOD_TO = 299;

    /** The kind of health check. */
    public enum By {
        /** An HTTP response. */
        HTTP,
        /** A TCP connection. */
        TCP,
        /** A response of the standard service {@code grpc.health.v1.Health}. */
        GRPC
    }

    public HealthConfig {
        statuses = List.copyOf(statuses);
        if (!path.startsWith("/")) {
            throw new IllegalArgumentException("path '" + path + "' does not begin with a slash");
        }
    }

    public static HealthConfig read(Fields fields) {
        return new HealthConfig(
                fields.value("by", Kind.oneOf(By.class), "http", "The kind of health check."),
                fields.value("path", Kinds.TEXT, "/", "For http: the request path."),
                fields.optional("host", Kinds.TEXT, "For http and grpc: the Host header; the endpoint if absent."),
                fields.values("statuses", Kinds.STATUS, "For http: the expected statuses; 200 to 299 if absent."),
                fields.optional("text", Kinds.TEXT, "For http: must occur in the first 32 KiB of the response."),
                fields.value(
                        "grpc-service", Kinds.TEXT, "", "For grpc: the service to check; the whole server if absent."),
                fields.optional("port", Kinds.COUNT, "The port to check, if not the traffic port."),
                fields.value("interval", Kinds.DURATION, "5s", "The time between two checks of an endpoint."),
                fields.value("jitter", Kinds.PERCENT, "10", "Random jitter added to the interval, in percent."),
                fields.value("timeout", Kinds.DURATION, "2s", "Timeout of a check."),
                fields.value(
                        "healthy-after",
                        Kinds.COUNT,
                        "2",
                        "Successful checks in a row after which an endpoint is healthy."),
                fields.value(
                        "unhealthy-after",
                        Kinds.COUNT,
                        "3",
                        "Failed checks in a row after which an endpoint is unhealthy."),
                fields.value("checks-max", Kinds.COUNT, "32", "Maximum concurrent checks."),
                fields.value(
                        "panic",
                        Kinds.PERCENT,
                        "0",
                        "Panic threshold: when a smaller percentage of endpoints is healthy, all get requests; 0 to do so only when none is."));
    }

    boolean accepts(int status) {
        return statuses.isEmpty() ? status >= GOOD_FROM && status <= GOOD_TO : statuses.contains(status);
    }
}
