package meridian.edge.socket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.function.Consumer;
import meridian.base.Address;
import meridian.server.Tasks;

/**
 * Prepares a connection to an origin for the client's first byte. It ends with the callback, or with a closed
 * connection.
 */
final class UpstreamConnector extends ChannelInboundHandlerAdapter {
    private final TcpRelay relay;
    private final Channel client;
    private final Address origin;
    private final Consumer<ChannelHandlerContext> ready;

    /** @param ready called at most once, before anything is read from the origin */
    UpstreamConnector(TcpRelay relay, Channel client, Address origin, Consumer<ChannelHandlerContext> ready) {
        this.relay = relay;
        this.client = client;
        this.origin = origin;
        this.ready = ready;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        Channel channel = context.channel();
        relay.config().announce().ifPresent(version -> version.announce(client, channel));
        if (relay.tls().isEmpty()) {
            ready.accept(context);
            return;
        }
        channel.pipeline()
                .addFirst(relay.tls()
                        .get()
                        .newHandler(channel, origin, relay.config().connectMax()));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
            ready.accept(context);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        context.close();
    }
}
