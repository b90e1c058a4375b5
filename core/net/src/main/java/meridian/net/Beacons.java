package meridian.net;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import meridian.base.NodeId;
import meridian.server.Sockets;
import org.jspecify.annotations.Nullable;

/**
 * Detects one-way loss. TCP needs both directions, so each connection attempt is accompanied by a datagram to the peer's
 * port. Datagrams are not authenticated: they appear in the status, and decide nothing.
 */
final class Beacons extends SimpleChannelInboundHandler<DatagramPacket> {
    private final NodeId self;
    private volatile Consumer<String> listener = _ -> {};
    private volatile @Nullable Channel channel;

    Beacons(NodeId self) {
        this.self = self;
    }

    /** If the UDP port is taken, one-way loss shows as loss in both directions. */
    void listen(Sockets sockets, SocketAddress address, Consumer<String> sender) {
        listener = sender;
        sockets.datagrams(sockets.loops().next()).handler(this).bind(address);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        channel = context.channel();
    }

    void send(InetSocketAddress peer) {
        Channel bound = channel;
        if (bound != null) {
            bound.writeAndFlush(
                    new DatagramPacket(Unpooled.copiedBuffer(self.name(), StandardCharsets.US_ASCII), peer));
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
        listener.accept(packet.content().toString(StandardCharsets.US_ASCII));
    }
}
