package meridian.edge.proxy;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import meridian.base.Clock;
import meridian.base.Ticker;
import meridian.edge.http.RequestDecoder;
import meridian.edge.proxy.Deadlines.Deadline;
import meridian.edge.request.Client;
import meridian.edge.socket.Clients;
import meridian.edge.socket.Loops;
import meridian.server.HttpDate;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves HTTP on client connections. A request and its upstream connection stay on one event loop. */
public final class Proxy {
    private static final Logger LOG = LoggerFactory.getLogger(Proxy.class);
    private static final int PIECE_MAX = 64 << 10;
    private static final int FLUSHES_MAX = 256;

    private final ChannelGroup clients = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final LongAdder underWay = new LongAdder();
    private final Map<EventLoop, LoopContext> contexts = new HashMap<>();

    /**
     * @param plans supplies the latest snapshot
     * @param draining true once clients should go elsewhere
     */
    public Proxy(Loops loops, Supplier<ConfigSnapshot> plans, BooleanSupplier draining, Ticker ticker, Clock clock) {
        for (EventLoop loop : loops.all()) {
            Deadlines deadlines = new Deadlines(ticker, loop);
            OriginDialer dialer = new OriginDialer(loops.client(loop), plans);
            OriginPool origins = new OriginPool(dialer, deadlines);
            ClientMemory memory = new ClientMemory(() -> plans.get().http().memory() / contexts.size());
            contexts.put(
                    loop,
                    new LoopContext(loop, plans, origins, deadlines, draining, new HttpDate(clock), underWay, memory));
        }
    }

    /** The number of requests in flight. */
    public long underWay() {
        return underWay.sum();
    }

    /** Closes connections as soon as they are idle. */
    public void drain() {
        clients.forEach(Proxy::sendGoAway);
    }

    private static void sendGoAway(Channel client) {
        client.pipeline().fireUserEventTriggered(ClientSide.Farewell.INSTANCE);
    }

    /** Waits for clients to read pending responses and disconnect. */
    public void seeOff(Duration timeout) {
        clients.newCloseFuture().awaitUninterruptibly(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** For requests from other gateways. */
    List<LoopContext> contexts() {
        return List.copyOf(contexts.values());
    }

    private LoopContext contextOf(Channel channel) {
        return Objects.requireNonNull(contexts.get(channel.eventLoop()), "the connection is on one of our loops");
    }

    /** Creates a listener's connection handler. With TLS the protocol is negotiated in the handshake. */
    public ChannelHandler newHost(String listener) {
        return new Host(listener);
    }

    /** Serves a QUIC connection whose handshake is complete. */
    public void serveHttp3(String listener, QuicChannel connection) {
        InetSocketAddress address = (InetSocketAddress) Objects.requireNonNull(connection.remoteSocketAddress());
        clients.add(connection);
        Http3Connection.serve(
                connection, sender(connection, new Client(address, true, Optional.empty()), listener, true));
    }

    private Sender sender(Channel connection, Client client, String listener, boolean isMultiplexed) {
        LoopContext loop = contextOf(connection);
        int bytes = isMultiplexed ? ClientMemory.MULTIPLEXED_CONNECTION_BYTES : ClientMemory.HTTP1_CONNECTION_BYTES;
        return new Sender(client, listener, loop, loop.memory().open(connection, bytes));
    }

    @Sharable
    private final class Host extends ChannelInitializer<Channel> {
        private final String listener;

        private Host(String listener) {
            this.listener = listener;
        }

        @Override
        protected void initChannel(Channel channel) {
            channel.pipeline().addLast(Clients.isSecure(channel) ? afterKeys(channel) : afterFirstBytes(channel));
        }

        private ChannelHandler afterKeys(Channel channel) {
            return new ApplicationProtocolNegotiationHandler(ApplicationProtocolNames.HTTP_1_1) {
                @Override
                protected void configurePipeline(ChannelHandlerContext context, String protocol) {
                    serve(channel, protocol.equals(ApplicationProtocolNames.HTTP_2));
                }

                // Netty would log a warning with a stack trace, so any client could fill the disk.
                @Override
                public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                    Tasks.report(cause);
                    LOG.debug("TLS handshake with {} failed", channel.remoteAddress(), cause);
                    context.close();
                }
            };
        }

        private ChannelHandler afterFirstBytes(Channel channel) {
            LoopContext loop = contextOf(channel);
            Deadline deadline = loop.deadlines().begin(channel::close);
            deadline.in(loop.snapshot().http().headIdle());
            return new ProtocolDetector(deadline, isHttp2 -> serve(channel, isHttp2));
        }

        private void serve(Channel channel, boolean isHttp2) {
            Sender sender = sender(channel, Clients.of(channel), listener, isHttp2);
            clients.add(channel);
            Clients.requested(channel);
            if (isHttp2) {
                serveHttp2(channel, sender);
            } else {
                serveHttp1(channel, sender);
            }
        }
    }

    private static void serveHttp1(Channel channel, Sender sender) {
        HttpConfig http = sender.loop().snapshot().http();
        ClientConnection client = new ClientConnection(channel, sender);
        channel.pipeline()
                .addLast(
                        new RequestDecoder(
                                new HttpDecoderConfig()
                                        .setMaxInitialLineLength(http.lineMax())
                                        .setMaxHeaderSize(http.headersMax())
                                        .setMaxChunkSize(PIECE_MAX),
                                sender.memory()::charge),
                        client.encoder(),
                        client);
    }

    private static void serveHttp2(Channel channel, Sender sender) {
        channel.pipeline()
                .addLast(
                        // Coalesces the flushes of concurrent streams.
                        new FlushConsolidationHandler(FLUSHES_MAX, true), ClientFrames.streams(channel, sender));
        if (sender.loop().isDraining()) {
            // It connected earlier, and was still in the TLS handshake when the drain started.
            sendGoAway(channel);
        }
    }
}
