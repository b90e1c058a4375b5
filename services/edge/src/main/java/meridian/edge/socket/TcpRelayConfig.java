package meridian.edge.socket;

import java.time.Duration;
import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * TCP proxy settings.
 *
 * @param connectMax the connect timeout per endpoint, including TLS
 * @param attemptsMax how many endpoints are tried for one client
 * @param idleMax the idle timeout
 * @param bufferMax bytes buffered for each end; above it, reading from the other end pauses
 * @param announce whether the PROXY protocol is sent to endpoints
 */
public record TcpRelayConfig(
        Duration connectMax, int attemptsMax, Duration idleMax, int bufferMax, Optional<ProxyVersion> announce) {
    private static final int BUFFER_MAX = 1 << 30;

    public TcpRelayConfig {
        if (bufferMax < 1 || bufferMax > BUFFER_MAX) {
            throw new IllegalArgumentException("buffer-max " + bufferMax + " is not from 1B to 1GiB");
        }
    }

    public static TcpRelayConfig read(Fields fields) {
        return new TcpRelayConfig(
                fields.value("connect-max", Kinds.DURATION, "3s", "The connect timeout, including the TLS handshake."),
                fields.value("attempts-max", Kinds.COUNT, "3", "How many endpoints are tried for one client."),
                fields.value("idle-max", Kinds.DURATION, "1h", "The idle timeout."),
                (int) Math.min(
                        fields.value(
                                "buffer-max",
                                Kinds.BYTES,
                                "64KiB",
                                "Bytes buffered for each end before reading from the other pauses."),
                        Integer.MAX_VALUE),
                fields.optional(
                        "announce",
                        Kind.oneOf(ProxyVersion.class),
                        "Version of the PROXY protocol to send to endpoints."));
    }
}
