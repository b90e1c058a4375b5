package meridian.edge.socket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.timeout.IdleStateEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import meridian.base.Address;
import meridian.edge.balance.Endpoint;
import meridian.edge.request.Client;
import meridian.server.RelayHandler;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds an origin for a client. Reading from the client pauses meanwhile; data already read, at most one read cycle, is
 * buffered here.
 */
final class UpstreamSelector extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(UpstreamSelector.class);

    private final TcpRelay relay;
    private final boolean secure;
    private final List<Endpoint> tried = new ArrayList<>();
    private final Queue<ByteBuf> early = new ArrayDeque<>();
    private boolean inputEnded;
    private @Nullable Channel origin;
    private @Nullable RelayHandler fromClient;
    private @Nullable RelayHandler fromOrigin;

    /** @param secure whether the client's TLS handshake comes first */
    UpstreamSelector(TcpRelay relay, boolean secure) {
        this.relay = relay;
        this.secure = secure;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (!secure) {
            begin(context);
        }
    }

    private void begin(ChannelHandlerContext context) {
        context.channel().config().setAutoRead(false);
        tryNext(context, Clients.of(context.channel()));
    }

    private void tryNext(ChannelHandlerContext context, Client client) {
        Optional<Destinations.Visit> next = tried.size() < relay.config().attemptsMax()
                ? relay.destinations().choose(client, tried)
                : Optional.empty();
        if (next.isEmpty()) {
            LOG.debug("Refused {}: no origin was reachable in {} attempts", client.address(), tried.size());
            context.close();
            return;
        }
        Destinations.Visit visit = next.get();
        tried.add(visit.endpoint());
        Address address = visit.endpoint().place().address();
        UpstreamConnector reach =
                new UpstreamConnector(relay, context.channel(), address, reached -> join(context, reached, visit));
        ChannelFuture connected = relay.connect(context.channel(), address, reach);
        origin = connected.channel();
        origin.closeFuture().addListener(_ -> closed(context, client, visit));
    }

    /** Called for each started connection, whatever its outcome. */
    private void closed(ChannelHandlerContext context, Client client, Destinations.Visit visit) {
        if (fromOrigin != null && fromClient != null) {
            visit.ended(
                    fromOrigin.hasBroken() ? Destinations.Ending.BROKEN : Destinations.Ending.COMPLETE,
                    new Destinations.Passed(fromClient.passed(), fromOrigin.passed()));
        } else if (context.channel().isActive()) {
            visit.ended(Destinations.Ending.CONNECT_FAILED, Destinations.Passed.NOTHING);
            tryNext(context, client);
        } else {
            visit.ended(Destinations.Ending.CLIENT_LEFT, Destinations.Passed.NOTHING);
        }
    }

    private void join(ChannelHandlerContext context, ChannelHandlerContext reached, Destinations.Visit visit) {
        Channel client = context.channel();
        Channel server = reached.channel();
        visit.reached();
        fromClient = new RelayHandler(server);
        fromOrigin = new RelayHandler(client);
        server.pipeline().replace(reached.handler(), null, fromOrigin);
        client.pipeline().replace(this, null, fromClient);
        early.forEach(fromClient::pass);
        early.clear();
        server.flush();
        if (inputEnded) {
            fromClient.inputEnded();
        }
        client.config().setAutoRead(server.isWritable());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        early.add((ByteBuf) message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        switch (event) {
            case SslHandshakeCompletionEvent handshake when handshake.isSuccess() -> begin(context);
            case ChannelInputShutdownEvent _ -> inputEnded = true;
            case IdleStateEvent _ -> context.close();
            default -> context.fireUserEventTriggered(event);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        early.forEach(ByteBuf::release);
        early.clear();
        if (origin != null) {
            origin.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        LOG.debug(
                "{} disconnected before an origin was connected",
                context.channel().remoteAddress(),
                cause);
        context.close();
    }
}
