package meridian.edge.service;

import java.time.Duration;
import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * Upstream timeouts.
 *
 * @param connect for establishing a connection, including TLS
 * @param response from the end of the request to the response headers, per attempt
 * @param idle without a byte in either direction, after the response headers
 * @param whole from the first byte of the request to the last of the response, over all attempts
 * @param unused how long an idle connection is kept
 */
public record TimeoutConfig(
        Duration connect, Duration response, Duration idle, Optional<Duration> whole, Duration unused) {
    public static TimeoutConfig read(Fields fields) {
        return new TimeoutConfig(
                fields.value("connect", Kinds.DURATION, "3s", "The connect timeout, including the TLS handshake."),
                fields.value("answer", Kinds.DURATION, "60s", "Timeout for an endpoint's response headers."),
                fields.value("idle", Kinds.DURATION, "5m", "Idle timeout of a response or an upgraded connection."),
                fields.optional("whole", Kinds.DURATION, "Timeout of a request over all its attempts; none if absent."),
                fields.value("unused", Kinds.DURATION, "30s", "How long an idle connection is kept."));
    }
}
