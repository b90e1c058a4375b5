package meridian.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Function;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.server.Sockets;
import meridian.server.TlsFiles;
import org.jspecify.annotations.Nullable;

/** Socket setup: options, TLS, and the pipeline up to the message decoder. */
final class SocketSetup {
    /** Buffering below the outbox. Small, because it can no longer be overtaken. */
    private static final WriteBufferWaterMark WATER_MARKS =
            new WriteBufferWaterMark(FrameFormat.PIECE_BYTES_MAX, 2 * FrameFormat.PIECE_BYTES_MAX);

    private static final int UNSENT_BYTES = 2 * FrameFormat.PIECE_BYTES_MAX;

    private final LinkLimits limits;
    private final @Nullable Tls tls;
    private final Sockets sockets;

    SocketSetup(TransportConfig config, Sockets sockets) {
        this.limits = config.limits();
        this.sockets = sockets;
        this.tls = config.security() instanceof TransportSecurity.Tls(TlsFiles files) ? Tls.open(files) : null;
    }

    boolean isEncrypted() {
        return tls != null;
    }

    /** Why the peer's certificate does not match its claimed identity. */
    Optional<String> misnamed(Channel channel, NodeId claimed) {
        return tls == null ? Optional.empty() : tls.misnamed(channel, claimed);
    }

    EventLoop nextLoop() {
        return sockets.loops().next();
    }

    ChannelFuture dial(EventLoop loop, InetSocketAddress target, ChannelHandler handshake) {
        return sockets.client(loop)
                .option(
                        ChannelOption.CONNECT_TIMEOUT_MILLIS,
                        Math.toIntExact(limits.connectTimeout().toMillis()))
                .handler(pipeline(_ -> handshake, false))
                .connect(target);
    }

    /** Listens; each connection gets a handler of its own for its handshake. */
    Channel listen(Address address, Function<Channel, ChannelHandler> handshake) {
        return sockets.listen(sockets.server(pipeline(handshake, true)), address);
    }

    static ByteBuf encode(Channel channel, Message message) {
        ByteBuf frame = channel.alloc().directBuffer(message.weight());
        FrameFormat.writeWhole(message, frame);
        return frame;
    }

    /** Closes all connections. Must not be called on an event loop. */
    void close() {
        sockets.close();
        if (tls != null) {
            tls.close();
        }
    }

    private ChannelInitializer<Channel> pipeline(Function<Channel, ChannelHandler> handshake, boolean server) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                channel.config().setOption(ChannelOption.TCP_NODELAY, true);
                // Unsent data in the kernel cannot be overtaken, so limit it where supported.
                channel.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, (long) UNSENT_BYTES);
                channel.config().setWriteBufferWaterMark(WATER_MARKS);
                if (tls != null) {
                    channel.pipeline().addLast(tls.handler(server, limits.handshakeTimeout()));
                }
                channel.pipeline().addLast(new FrameDecoder(limits), handshake.apply(channel));
            }
        };
    }
}
