package meridian.edge;

import java.util.List;
import java.util.Optional;
import meridian.edge.socket.KeyFiles;
import meridian.edge.socket.ListenerConfig;
import meridian.edge.socket.TcpRelayConfig;
import meridian.edge.socket.UdpRelayConfig;
import meridian.server.config.Checks;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * Configuration of a listener.
 *
 * @param service the target of TCP connections and datagrams; HTTP requests use routes instead
 */
public record GatewayListenerConfig(
        Protocol protocol,
        ListenerConfig listener,
        Optional<String> service,
        TcpRelayConfig tcp,
        UdpRelayConfig udp,
        boolean http3) {
    /** The client protocol. */
    public enum Protocol {
        HTTP,
        TCP,
        UDP
    }

    public GatewayListenerConfig {
        boolean hasPlainTls =
                listener.tls().filter(tls -> tls.clients().isEmpty()).isPresent();
        new Checks()
                .unless(
                        !http3
                                || (protocol == Protocol.HTTP
                                        && hasPlainTls
                                        && listener.proxies().isEmpty()),
                        "http3 needs protocol http and tls, without client certificates and proxy-protocol")
                .unless(
                        protocol == Protocol.HTTP || service.isPresent(),
                        "connections of " + Kind.written(protocol) + " have no routes: say by service: where they go")
                .done();
    }

    static GatewayListenerConfig read(Fields fields) {
        return new GatewayListenerConfig(
                fields.value("protocol", Kind.oneOf(Protocol.class), "http", "The client protocol."),
                ListenerConfig.read(fields),
                fields.optional("service", Kinds.SERVICE, "The target service for tcp and udp."),
                fields.group("tcp", TcpRelayConfig::read, "How connections are relayed, with protocol: tcp."),
                fields.group("udp", UdpRelayConfig::read, "How datagrams are relayed, with protocol: udp."),
                fields.value(
                        "http3",
                        Kinds.YES_OR_NO,
                        "false",
                        "Also serves HTTP/3 on the same UDP port, and announces it in Alt-Svc."));
    }

    GatewayListenerConfig withPortOffset(int offset) {
        return new GatewayListenerConfig(protocol, listener.withPortOffset(offset), service, tcp, udp, http3);
    }

    GatewayListenerConfig withHost(String host) {
        return new GatewayListenerConfig(protocol, listener.withHost(host), service, tcp, udp, http3);
    }

    /** @param files of the certificates that the gateway orders */
    GatewayListenerConfig withOrdered(List<KeyFiles> files) {
        return new GatewayListenerConfig(protocol, listener.withOrdered(files), service, tcp, udp, http3);
    }
}
