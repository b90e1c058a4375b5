package meridian.edge.socket;

import java.time.Duration;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * UDP proxy settings.
 *
 * @param sessionsMax concurrent clients; datagrams of others are dropped
 * @param idleMax the idle timeout of a session
 * @param datagramMax bytes; longer datagrams are dropped
 */
public record UdpRelayConfig(int sessionsMax, Duration idleMax, int datagramMax) {
    /** The maximum for IPv4. */
    private static final int DATAGRAM_MAX = 65_507;

    public UdpRelayConfig {
        if (datagramMax < 1 || datagramMax > DATAGRAM_MAX) {
            throw new IllegalArgumentException(
                    "datagram-max " + datagramMax + " is not from 1 to " + DATAGRAM_MAX + " bytes");
        }
    }

    public static UdpRelayConfig read(Fields fields) {
        return new UdpRelayConfig(
                fields.value(
                        "sessions-max",
                        Kinds.COUNT,
                        "10000",
                        "Maximum concurrent clients; datagrams of further ones are dropped."),
                fields.value("idle-max", Kinds.DURATION, "1m", "The idle timeout of a session."),
                (int) Math.min(
                        fields.value("datagram-max", Kinds.BYTES, "4KiB", "Longer datagrams are dropped."),
                        Integer.MAX_VALUE));
    }
}
