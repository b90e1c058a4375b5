package meridian.edge.socket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyProtocolException;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the PROXY header, and hides the connection from later handlers until then. Follows Netty's decoder, which
 * removes itself after the header.
 */
final class ProxyHeader extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ProxyHeader.class);

    private final Duration timeout;
    private final BooleanSupplier begin;
    private @Nullable Future<?> deadline;

    /** @param begin adds the next handlers; false if the connection is refused */
    ProxyHeader(Duration timeout, BooleanSupplier begin) {
        this.timeout = timeout;
        this.begin = begin;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        deadline = context.executor().schedule(() -> abort(context), timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void abort(ChannelHandlerContext context) {
        LOG.info("{} sent no PROXY header within {}; closed", context.channel().remoteAddress(), timeout);
        context.close();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        // Fired later, once the client is known.
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws UnknownHostException {
        if (!(message instanceof HAProxyMessage header)) {
            // Data after an invalid header; the connection is being closed.
            ReferenceCountUtil.release(message);
            return;
        }
        try {
            note(context.channel(), header);
        } finally {
            header.release();
        }
        if (begin.getAsBoolean()) {
            context.fireChannelActive();
            context.pipeline().remove(this);
        } else {
            context.close();
        }
    }

    /** A proxy's own connection, such as a health check, is marked as local or has no address. */
    private static void note(Channel connection, HAProxyMessage header) throws UnknownHostException {
        String source = header.sourceAddress();
        if (header.command() == HAProxyCommand.PROXY && source != null) {
            byte[] address = NetUtil.createByteArrayFromIpAddressString(source);
            if (address == null) {
                throw new HAProxyProtocolException("'" + source + "' is not an IP address");
            }
            Clients.report(connection, new InetSocketAddress(InetAddress.getByAddress(address), header.sourcePort()));
        }
    }

    /** The decoder may fail again on data after an invalid header. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        if (context.channel().isActive()) {
            LOG.info(
                    "{} sent no valid PROXY header; closed: {}",
                    context.channel().remoteAddress(),
                    cause.getMessage());
            context.close();
        }
    }
}
