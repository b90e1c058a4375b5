package meridian.log;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import meridian.base.Address;
import meridian.server.EventLoops;
import meridian.server.PortConfig;
import meridian.server.Sockets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens where the broker would, until somebody of this machine connects. Others have to say so on purpose: a stranger who
 * tries out ports starts no broker.
 */
final class FirstUse implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FirstUse.class);
    private static final int PORTS = 2;
    private static final byte TLS_HANDSHAKE = 0x16;

    private final Sockets sockets;
    private final boolean tls;
    private final Runnable listener;

    private FirstUse(Sockets sockets, boolean tls, Runnable listener) {
        this.tls = tls;
        this.sockets = sockets;
        this.listener = listener;
    }

    /** @throws UncheckedIOException when the ports cannot be had */
    static FirstUse await(EventLoops loops, PortConfig port, Runnable listener) {
        Address first = port.listen();
        FirstUse waiting = new FirstUse(Sockets.on(loops), port.tls().isPresent(), listener);
        try {
            for (int i = 0; i < PORTS; i++) {
                waiting.sockets.listen(
                        waiting.sockets.server(waiting.new Doorbell()), new Address(first.host(), first.port() + i));
            }
            return waiting;
        } catch (RuntimeException e) {
            waiting.close();
            throw e;
        }
    }

    /** Kafka's clients try again when a connection ends. */
    @Sharable
    private final class Doorbell extends ChannelInboundHandlerAdapter {
        /** Only a Kafka request or a TLS handshake counts: neither a port scan nor an HTTP request from a web page. */
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            byte first = ((ByteBuf) message).getByte(((ByteBuf) message).readerIndex());
            ReferenceCountUtil.release(message);
            context.close();
            // A request starts with its length, and a client's first one is small.
            if (first != (tls ? TLS_HANDSHAKE : 0)) {
                return;
            }
            Channel channel = context.channel();
            if (((InetSocketAddress) channel.remoteAddress()).getAddress().isLoopbackAddress()) {
                listener.run();
            } else {
                LOG.info(
                        "{} would be the first to use Kafka here, and is of another machine: set kafka.startup to always, or"
                                + " connect from this one",
                        channel.remoteAddress());
            }
        }
    }

    @Override
    public void close() {
        sockets.closeAll();
    }
}
