package meridian.messaging.route;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.Network;
import meridian.component.PortSpec;
import meridian.component.Startup;
import meridian.server.PortConfig;
import meridian.server.TlsFiles;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** The section {@code messaging}. The shares of {@code memory} add up to all of it. */
public record MessagingConfig(
        Startup startup,
        PortConfig port,
        Optional<String> advertisedHost,
        List<String> origins,
        Optional<Udp> udp,
        long memory,
        int connectionsMax,
        int subscriptionsMax,
        int payloadMax,
        long pendingMax,
        Duration writeDeadline,
        Duration pingInterval,
        Duration lameDuck) {
    public static final PortSpec PORTS = new PortSpec("listen", 4222, 2, 2, true);
    private static final int PAYLOADS_IN_MEMORY = 32;

    public record Udp(List<Network> clients) {
        private static Udp read(Fields fields) {
            return new Udp(fields.values(
                    "clients",
                    Kinds.NETWORK,
                    "",
                    "The networks whose datagrams need no token. They have the permissions of the user `udp`."));
        }
    }

    public static MessagingConfig read(Fields fields) {
        return new MessagingConfig(
                Startup.read(fields, "With `never` this node has no port, and passes on no messages."),
                new PortConfig(
                        PORTS.read(
                                fields,
                                "Where NATS clients connect; the next port is for WebSocket. Beyond loopback it requires `messaging.tls`."),
                        fields.optionalGroup(
                                "tls",
                                TlsFiles.withAuthorities(
                                        "PEM file with the CAs for client certificates. Clients then need one while access control is off."),
                                "TLS for both ports.")),
                fields.value(
                        "advertised-host",
                        Kinds.TEXT.orNothing(),
                        "",
                        "The host in `connect_urls`. Empty: that of the node's peer address."),
                fields.values(
                        "websocket-origins",
                        Kinds.TEXT,
                        "",
                        "The web pages that may connect, such as `https://shop.example.org`."),
                fields.groupOrSwitch(
                        "udp",
                        Udp::read,
                        "Accepts unencrypted datagrams with one `PUB`, on the address of `messaging.listen`."),
                fields.value(
                        "memory",
                        Kinds.MEMORY,
                        "20%",
                        "Memory for buffers, and for the subscriptions of all nodes. It is at least 32 times `payload-max`."),
                fields.value("connections-max", Kinds.COUNT, "20000", "The maximum connections of each port."),
                fields.value("subscriptions-max", Kinds.COUNT, "10000", "The maximum subscriptions of one connection."),
                fields.value(
                        "payload-max",
                        Kinds.SIZE,
                        "1MiB",
                        "The largest message, with its headers; the same on all nodes."),
                fields.value(
                        "pending-max",
                        Kinds.BYTES,
                        "32MiB",
                        "A client with more unsent data is a slow consumer, and is disconnected."),
                fields.value("write-deadline", Kinds.PERIOD, "10s", "So is a client that reads nothing for this long."),
                fields.value(
                        "ping-interval",
                        Kinds.PERIOD,
                        "2m",
                        "A client that is silent after two pings is disconnected."),
                fields.value(
                        "lame-duck",
                        Kinds.PERIOD,
                        "2s",
                        "The time over which a node that stops or is drained disconnects its clients."));
    }

    public PortConfig websocketPort() {
        return new PortConfig(new Address(port.listen().host(), port.listen().port() + 1), port.tls());
    }

    private long percent(int share) {
        return Math.max(memory, (long) PAYLOADS_IN_MEMORY * payloadMax) / 100 * share;
    }

    public long outputBytes() {
        return percent(30);
    }

    long subscriptionBytes() {
        return percent(30);
    }

    public long inputBytes() {
        return percent(15);
    }

    public long linkBytes() {
        return percent(15);
    }

    public long recorderBytes() {
        return percent(10);
    }
}
