package meridian.kafka;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.base.Address;
import meridian.component.NodeContext;
import meridian.server.Listener;
import meridian.server.PortConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on the broker's ports until a local client connects. Remote use must be enabled explicitly, so that a port
 * scan starts no broker.
 */
final class FirstUse implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FirstUse.class);
    private static final int PORTS = 2;
    private static final byte TLS_HANDSHAKE = 0x16;

    private static final int CONNECTIONS_MAX = 128;

    private final List<Listener> ports = new ArrayList<>();
    private final boolean tls;
    private final Runnable listener;

    FirstUse(NodeContext node, PortConfig port, Runnable listener) {
        this.tls = port.tls().isPresent();
        this.listener = listener;
        try {
            for (int i = 0; i < PORTS; i++) {
                Address address =
                        new Address(port.listen().host(), port.listen().port() + i);
                ports.add(node.listen(new PortConfig(address, Optional.empty()), CONNECTIONS_MAX));
                ports.getLast().accept(client -> client.channel().pipeline().addLast(new Trigger()));
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Kafka clients reconnect when a connection is closed. */
    private final class Trigger extends ChannelInboundHandlerAdapter {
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
                        "Remote client {} cannot trigger the first start of Kafka: set kafka.startup to always, or connect from this machine",
                        channel.remoteAddress());
            }
        }
    }

    /** Whether another process has one of the ports. */
    boolean isBlocked() {
        return ports.stream().anyMatch(port -> port.bindError().isPresent());
    }

    @Override
    public void close() {
        ports.forEach(Listener::close);
    }
}
