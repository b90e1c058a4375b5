package meridian.cache;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import meridian.base.Address;
import meridian.base.Limit;
import meridian.base.Ports;
import meridian.cache.command.Commands;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Settings;
import meridian.cache.spread.ClientMemory;
import meridian.cache.spread.Spread;
import meridian.server.CertificateNames;
import meridian.server.ConnectionLimit;
import meridian.server.EventLoops;
import meridian.server.Identity;
import meridian.server.ReloadedFiles;
import meridian.server.Sockets;

/** The port of a cache, and the thread that runs all of its commands. */
final class CacheServer implements AutoCloseable {
    private static final Duration LOOK = Duration.ofMillis(100);
    private static final Limit CONNECTIONS = new Limit("the connections of the cache", 10_000);

    private final Sockets sockets = Sockets.alone(1, EventLoops.Io.AUTO);
    private final EventLoop loop = sockets.loops().next();
    private final ConnectionLimit limit = new ConnectionLimit(CONNECTIONS);
    private final SlowReaders slow = new SlowReaders();
    private final Spread spread;
    private final Optional<ReloadedFiles<SslContext>> tls;
    private final String host;
    private final Channel listener;

    /** Says where the shards are. */
    interface Spreading {
        /**
         * @param loop the thread that runs commands
         * @param caches one for each shard
         */
        Spread spread(EventLoop loop, Spread.Around around, List<Cache> caches);
    }

    private CacheServer(CacheConfig config, Ports ports, Function<EventLoop, AccessRules> rules, Spreading spreading) {
        Spread.Around around = new Spread.Around(
                Commands.table(), rules.apply(loop), config.requestMax(), new ClientMemory(config.clientLimit()));
        this.spread = spreading.spread(
                loop,
                around,
                Stream.generate(() -> new Cache(
                                around.commands(),
                                new Settings(config.memory(), config.eviction()),
                                around.rules(),
                                ports.clock(),
                                ports.randomness()))
                        .limit(config.shards())
                        .toList());
        this.tls = config.port().tls().map(files -> files.open("cache.tls", ports.disk(), CacheServer::secure));
        this.host = config.listen().host();
        this.listener = sockets.listen(
                sockets.server(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        admit(channel);
                    }
                }),
                config.listen());
        spread.onFirstUse(
                () -> {
                    sockets.every(loop, LOOK, spread::look);
                    spread.look();
                },
                loop);
    }

    /**
     * Listens from now on.
     *
     * @param rules makes them for the thread that runs commands
     * @throws UncheckedIOException when the port cannot be had
     */
    static CacheServer start(
            CacheConfig config, Ports ports, Function<EventLoop, AccessRules> rules, Spreading spreading) {
        return new CacheServer(config, ports, rules, spreading);
    }

    /** As above, for a cache that is here alone and asks nobody who they are. */
    static CacheServer start(CacheConfig config, Ports ports) {
        return start(config, ports, _ -> AccessRules.NONE, (_, around, caches) -> Spread.alone(around, caches));
    }

    private static SslContext secure(Identity identity, List<X509Certificate> authorities) throws SSLException {
        SslContextBuilder builder = SslContextBuilder.forServer(identity.key(), identity.chain());
        if (!authorities.isEmpty()) {
            builder.trustManager(authorities).clientAuth(ClientAuth.REQUIRE);
        }
        return builder.build();
    }

    private void admit(Channel channel) {
        if (limit.admit(channel) == null) {
            channel.close();
            return;
        }
        spread.use();
        Connection connection = new Connection(channel, spread, slow, tls.isPresent());
        tls.ifPresent(files -> channel.pipeline()
                .addLast(files.current().newHandler(channel.alloc()))
                .addLast(new Introduction(connection)));
        channel.pipeline().addLast(connection);
    }

    /** Who shows a certificate is the user whom it names. */
    private static final class Introduction extends ChannelInboundHandlerAdapter {
        private final Connection connection;

        private Introduction(Connection connection) {
            this.connection = connection;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent done && done.isSuccess()) {
                connection.begin(named(context.pipeline().get(SslHandler.class)));
            }
            context.fireUserEventTriggered(event);
        }

        /** Empty for who has to log in. */
        private static String named(SslHandler handshake) {
            try {
                X509Certificate shown =
                        (X509Certificate) handshake.engine().getSession().getPeerCertificates()[0];
                return CertificateNames.common(shown).orElse("");
            } catch (SSLPeerUnverifiedException _) {
                return "";
            }
        }
    }

    /** Where it listens; of port 0 this is the port that was free. */
    Address address() {
        InetSocketAddress socket = (InetSocketAddress) listener.localAddress();
        return new Address(host, socket.getPort());
    }

    Spread spread() {
        return spread;
    }

    @Override
    public void close() {
        sockets.close();
        spread.save();
        tls.ifPresent(ReloadedFiles::close);
    }
}
