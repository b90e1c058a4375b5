package meridian.edge.socket;

import io.netty.channel.Channel;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageEncoder;
import io.netty.handler.codec.haproxy.HAProxyProtocolVersion;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Versions of the PROXY protocol, which passes the client's address to origins. */
public enum ProxyVersion {
    /** Text. */
    V1,
    /** Binary, and cheaper to parse. */
    V2;

    /** Writes the header. It must be the first write, and precede handlers that would transform it, such as TLS. */
    public void announce(Channel client, Channel origin) {
        origin.pipeline().addFirst(HAProxyMessageEncoder.INSTANCE);
        origin.writeAndFlush(header(Clients.address(client), (InetSocketAddress) client.localAddress()));
        origin.pipeline().remove(HAProxyMessageEncoder.INSTANCE);
    }

    private HAProxyMessage header(InetSocketAddress from, InetSocketAddress to) {
        boolean old = from.getAddress() instanceof Inet4Address && to.getAddress() instanceof Inet4Address;
        return new HAProxyMessage(
                switch (this) {
                    case V1 -> HAProxyProtocolVersion.V1;
                    case V2 -> HAProxyProtocolVersion.V2;
                },
                HAProxyCommand.PROXY,
                old ? HAProxyProxiedProtocol.TCP4 : HAProxyProxiedProtocol.TCP6,
                text(from.getAddress(), old),
                text(to.getAddress(), old),
                from.getPort(),
                to.getPort());
    }

    /** Both addresses must have the same family; otherwise the IPv4 one is mapped to IPv6. */
    private static String text(InetAddress address, boolean old) {
        return address instanceof Inet4Address && !old
                ? "::ffff:" + address.getHostAddress()
                : address.getHostAddress();
    }
}
