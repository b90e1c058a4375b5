package meridian.edge.socket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.timeout.IdleStateEvent;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** One client's socket to its endpoint. Datagrams that cannot be sent at once are dropped. */
final class UdpSession extends ChannelInboundHandlerAdapter {
    /** Datagrams buffered while the endpoint's name is resolved. */
    private static final int EARLY_MAX = 16;

    private final Channel socket;
    private final InetSocketAddress client;
    private final Destinations.Visit visit;
    private final Queue<ByteBuf> early = new ArrayDeque<>();
    private @Nullable Channel origin;
    private long toOrigin;
    private long toClient;
    private boolean unreachable;

    /** @param socket the listening socket, from which the client also gets its responses */
    UdpSession(Channel socket, InetSocketAddress client, Destinations.Visit visit) {
        this.socket = socket;
        this.client = client;
        this.visit = visit;
    }

    /** Takes ownership of the datagram. */
    void send(ByteBuf datagram) {
        if (origin != null && origin.isWritable()) {
            toOrigin += datagram.readableBytes();
            origin.writeAndFlush(datagram, origin.voidPromise());
        } else if (origin == null && early.size() < EARLY_MAX) {
            early.add(datagram);
        } else {
            datagram.release();
        }
    }

    /** The endpoint's address is known. */
    void connected(Channel channel) {
        origin = channel;
        while (!early.isEmpty()) {
            send(early.remove());
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf response = ((DatagramPacket) message).content();
        if (toClient == 0) {
            visit.reached();
        }
        if (socket.isWritable()) {
            toClient += response.readableBytes();
            socket.write(new DatagramPacket(response, client), socket.voidPromise());
        } else {
            response.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        socket.flush();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent) {
            context.close();
        }
    }

    /** Port unreachable: the client's next datagram may go to another endpoint. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        unreachable = true;
        context.close();
    }

    void close() {
        if (origin != null) {
            origin.close();
        }
    }

    /** Called when the socket is closed or failed to open. */
    void ended() {
        early.forEach(ByteBuf::release);
        early.clear();
        boolean failed = origin == null || unreachable;
        visit.ended(
                failed ? Destinations.Ending.CONNECT_FAILED : Destinations.Ending.COMPLETE,
                new Destinations.Passed(toOrigin, toClient));
    }
}
