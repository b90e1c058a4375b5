package meridian.edge.socket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import meridian.base.Address;
import meridian.base.Disk;
import meridian.base.Environment;
import meridian.server.ReloadedFiles;
import meridian.server.Tasks;

/** Accepts QUIC connections for HTTP/3 on a UDP port. They all run on one event loop. */
public final class QuicListener implements AutoCloseable {
    /** Flow control windows for request bodies. */
    private static final int CONNECTION_WINDOW = 1 << 20;

    private static final int STREAM_WINDOW = 256 << 10;
    private static final Duration IDLE_MAX = Duration.ofSeconds(60);
    /** With more handshakes in progress, clients must first prove their address. */
    private static final int HANDSHAKES_UNVALIDATED = 128;

    private final Disk disk;
    private final Consumer<QuicChannel> onConnection;
    private final Channel socket;
    private volatile ListenerConfig config;
    private volatile ReloadedFiles<QuicSslContext> tls;

    // Used on the event loop.
    private final Map<InetAddress, Integer> connectionsByClient = new HashMap<>();
    private int connections;
    private int handshakes;
    private boolean isClosing;

    /**
     * @param streamsMax concurrent requests per connection
     * @param onConnection gets each connection after its handshake
     * @throws IllegalArgumentException if the address cannot be bound, or the TLS files cannot be used
     */
    public QuicListener(
            Loops loops,
            Address address,
            ListenerConfig config,
            int streamsMax,
            Environment ports,
            Consumer<QuicChannel> onConnection) {
        if (!Quic.isAvailable()) {
            throw new IllegalArgumentException(
                    "http3 needs a native library that this platform lacks: " + Quic.unavailabilityCause());
        }
        this.disk = ports.disk();
        this.onConnection = onConnection;
        this.config = config;
        this.tls = openTls(config);
        ChannelHandler codec = Http3.newQuicServerCodecBuilder()
                .sslEngineProvider(channel -> tls.current().newEngine(channel.alloc()))
                .maxIdleTimeout(IDLE_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .initialMaxData(CONNECTION_WINDOW)
                .initialMaxStreamDataBidirectionalRemote(STREAM_WINDOW)
                .initialMaxStreamsBidirectional(streamsMax)
                // Access rules and rate limits apply to the address of the handshake.
                .activeMigration(false)
                .tokenHandler(new RetryTokens(ports.ticker(), () -> handshakes >= HANDSHAKES_UNVALIDATED))
                .handler(new ChannelInitializer<QuicChannel>() {
                    @Override
                    protected void initChannel(QuicChannel connection) {
                        connection.pipeline().addLast(new Admission());
                    }
                })
                .build();
        try {
            this.socket = ListeningSockets.ofOneDatagramSocket(
                    address, loops.datagrams(loops.all().getLast()).handler(codec));
        } catch (IllegalArgumentException e) {
            tls.close();
            throw e;
        }
    }

    private ReloadedFiles<QuicSslContext> openTls(ListenerConfig wanted) {
        ListenerTlsConfig settings = wanted.tls().orElseThrow();
        return ReloadedFiles.open(
                "tls",
                ListenerTls.files(settings),
                disk,
                contents -> QuicSslContextBuilder.buildForServerWithSni(Certificates.of(
                        settings,
                        contents,
                        identity -> QuicSslContextBuilder.forServer(
                                        identity.key(), null, identity.chain().toArray(X509Certificate[]::new))
                                .applicationProtocols(Http3.supportedApplicationProtocols())
                                .build())));
    }

    /** @throws IllegalArgumentException if the TLS files cannot be used; nothing changes then */
    public void change(ListenerConfig next) {
        ReloadedFiles<QuicSslContext> before = tls;
        tls = openTls(next);
        config = next;
        before.close();
    }

    /** Applies the listener's limits to one connection. */
    private final class Admission extends ChannelInboundHandlerAdapter {
        private Future<?> handshakeTimeout = CompletableFuture.completedFuture(true);
        private boolean isEstablished;

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            connections++;
            handshakes++;
            handshakeTimeout = context.executor()
                    .schedule(
                            () -> context.close(),
                            isClosing || connections > config.connectionsMax() ? 0 : handshakeMillis(),
                            TimeUnit.MILLISECONDS);
            context.channel().closeFuture().addListener(_ -> {
                handshakeTimeout.cancel(false);
                connections--;
                handshakes -= isEstablished ? 0 : 1;
                closeIfUnused();
            });
        }

        private long handshakeMillis() {
            return config.tls().orElseThrow().handshakeMax().toMillis();
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            isEstablished = true;
            handshakes--;
            QuicChannel connection = (QuicChannel) context.channel();
            InetAddress client =
                    ((InetSocketAddress) Objects.requireNonNull(connection.remoteSocketAddress())).getAddress();
            connection
                    .closeFuture()
                    .addListener(_ ->
                            connectionsByClient.computeIfPresent(client, (_, count) -> count == 1 ? null : count - 1));
            if (connectionsByClient.merge(client, 1, Integer::sum)
                    > config.connectionsPerClientMax().orElse(Integer.MAX_VALUE)) {
                context.close();
            } else if (handshakeTimeout.cancel(false)) {
                onConnection.accept(connection);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            Tasks.report(cause);
            context.close();
        }
    }

    private void closeIfUnused() {
        if (isClosing && connections == 0) {
            socket.close();
        }
    }

    /** Stops accepting. Existing connections need the socket, so it closes after the last of them. */
    @Override
    public void close() {
        tls.close();
        if (socket.isOpen()) {
            socket.eventLoop()
                    .submit(() -> {
                        isClosing = true;
                        closeIfUnused();
                    })
                    .awaitUninterruptibly();
        }
    }
}
