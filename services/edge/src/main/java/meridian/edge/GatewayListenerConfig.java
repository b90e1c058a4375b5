package meridian.edge;

import java.util.Optional;
import meridian.edge.socket.ListenerConfig;
import meridian.edge.socket.TcpRelayConfig;
import meridian.edge.socket.UdpRelayConfig;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * Configuration of a listener.
 *
 * @param service the target of TCP connections and datagrams; HTTP requests use routes instead
 */
public record GatewayListenerConfig(
        Protocol protocol, ListenerConfig listener, Optional<String> service, TcpRelayConfig tcp, UdpRelayConfig udp) {
    /** The client protocol. */
    public enum Protocol {
        HTTP,
        TCP,
        UDP
    }

    public GatewayListenerConfig {
        if (protocol != Protocol.HTTP && service.isEmpty()) {
            throw new IllegalArgumentException(
                    "connections of " + Kind.written(protocol) + " have no routes: say by service: where they go");
        }
    }

    static GatewayListenerConfig read(Fields fields) {
        return new GatewayListenerConfig(
                fields.value("protocol", Kind.oneOf(Protocol.class), "http", "The client protocol."),
                ListenerConfig.read(fields),
                fields.optional("service", Kinds.SERVICE, "The target service for tcp and udp."),
                fields.group("tcp", TcpRelayConfig::read, "How connections are relayed, with protocol: tcp."),
                fields.group("udp", UdpRelayConfig::read, "How datagrams are relayed, with protocol: udp."));
    }
}
