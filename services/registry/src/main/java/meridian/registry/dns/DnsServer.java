package meridian.registry.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import meridian.base.Address;
import meridian.component.NodeContext;
import meridian.server.EventLoops;
import meridian.server.Listener;
import meridian.server.Sockets;
import meridian.server.Tasks;
import meridian.server.Watchdog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** DNS over UDP and TCP. It has an event loop of its own, since a query for a large service would delay consensus. */
public final class DnsServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DnsServer.class);
    private static final int CONNECTIONS_MAX = 256;
    private static final int QUERY_BYTES_MAX = 1024;
    private static final int LENGTH_BYTES = 2;
    private static final int IDLE_SECONDS_MAX = 10;

    private final DnsResponder responder;
    private final Sockets sockets = Sockets.alone(1, EventLoops.Io.AUTO);
    private final Listener listener;

    public DnsServer(NodeContext node, Address address, DnsResponder responder) {
        this.responder = responder;
        this.listener = node.listeners().bind(sockets, DnsConfig.PORT, address, CONNECTIONS_MAX, new Datagrams());
        // No connection is marked as in use, so at the limit the client with the most loses its oldest.
        listener.accept(client -> client.channel()
                .pipeline()
                .addLast(
                        new LengthFieldBasedFrameDecoder(QUERY_BYTES_MAX, 0, LENGTH_BYTES, 0, LENGTH_BYTES),
                        new ReadTimeoutHandler(IDLE_SECONDS_MAX),
                        new LengthFieldPrepender(LENGTH_BYTES),
                        new Connection()));
    }

    @ChannelHandler.Sharable
    private final class Datagrams extends SimpleChannelInboundHandler<DatagramPacket> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
            InetSocketAddress sender = packet.sender();
            responder
                    .respond(ByteBufUtil.getBytes(packet.content()), sender.getAddress(), true)
                    .thenAccept(response -> {
                        if (response.length > 0 && context.channel().isWritable()) {
                            context.writeAndFlush(new DatagramPacket(Unpooled.wrappedBuffer(response), sender));
                        }
                    });
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            Tasks.report(cause);
            LOG.debug("Failed to serve a DNS query", cause);
        }
    }

    private final class Connection extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            // Few queries per read, so that a client that sends many at once does not hold the event loop.
            context.channel()
                    .config()
                    .setRecvByteBufAllocator(new FixedRecvByteBufAllocator(QUERY_BYTES_MAX / 4).maxMessagesPerRead(1));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf query) {
            InetAddress source = ((InetSocketAddress) context.channel().remoteAddress()).getAddress();
            responder.respond(ByteBufUtil.getBytes(query), source, false).thenAccept(response -> {
                if (response.length > 0 && context.channel().isWritable()) {
                    context.writeAndFlush(Unpooled.wrappedBuffer(response));
                } else {
                    context.close();
                }
            });
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            Tasks.report(cause);
            context.close();
        }
    }

    public void watchThread(Watchdog watchdog) {
        watchdog.watch("registry", "dns", sockets.loops().next());
    }

    public Address address() {
        return listener.address();
    }

    @Override
    public void close() {
        listener.close();
    }
}
