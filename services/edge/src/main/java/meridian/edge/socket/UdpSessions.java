package meridian.edge.socket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Address;
import meridian.edge.request.Client;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The sessions of one socket, on its loop. The kernel delivers all datagrams of a client to the same socket. */
final class UdpSessions extends SimpleChannelInboundHandler<DatagramPacket> {
    private static final Logger LOG = LoggerFactory.getLogger(UdpSessions.class);

    private final UdpRelay relay;
    private final Map<InetSocketAddress, UdpSession> byClient = new HashMap<>();

    UdpSessions(UdpRelay relay) {
        this.relay = relay;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
        int length = packet.content().readableBytes();
        if (length > relay.config().datagramMax()) {
            LOG.debug("a datagram of {} is dropped: it is longer than datagram-max", packet.sender());
            return;
        }
        UdpSession session = byClient.get(packet.sender());
        if (session == null) {
            session = open(context.channel(), packet.sender());
        }
        if (session != null) {
            session.send(packet.content().retain());
        }
    }

    private @Nullable UdpSession open(Channel socket, InetSocketAddress client) {
        if (!relay.mayOpen()) {
            return null;
        }
        Optional<Destinations.Visit> visit =
                relay.destinations().choose(new Client(client, false, Optional.empty()), List.of());
        if (visit.isEmpty()) {
            relay.closed();
            return null;
        }
        UdpSession session = new UdpSession(socket, client, visit.get());
        byClient.put(client, session);
        Address origin = visit.get().endpoint().place().address();
        ChannelFuture connected = relay.connect(socket.eventLoop(), origin, session);
        connected.channel().closeFuture().addListener(_ -> {
            byClient.remove(client);
            relay.closed();
            session.ended();
        });
        return session;
    }

    /** Without the socket no responses can be sent. */
    @Override
    public void channelInactive(ChannelHandlerContext context) {
        List.copyOf(byClient.values()).forEach(UdpSession::close);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        LOG.debug("a datagram to a client was lost", cause);
    }
}
