package meridian.edge.socket;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.SniHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import meridian.base.Disk;
import meridian.server.CertifiedKey;
import meridian.server.FileContents;
import meridian.server.ReloadedFiles;

/** TLS termination for a listener. When the files change, new connections use the new content. */
public final class ListenerTls implements AutoCloseable {
    private static final int HELLO_BYTES_MAX = 1 << 14;
    private static final Duration REREAD = Duration.ofSeconds(1);

    private final ListenerTlsConfig config;
    private final List<String> protocols;
    private final SslProvider provider;
    private final ReloadedFiles<Certificates<SslContext>> certificates;

    private ListenerTls(
            ListenerTlsConfig config, List<String> protocols, Disk disk, SslProvider provider, Duration interval) {
        this.config = config;
        this.protocols = List.copyOf(protocols);
        this.provider = provider;
        this.certificates = ReloadedFiles.open("tls", files(config), disk, this::build, interval);
    }

    /**
     * @param protocols offered by ALPN, in order of preference; none for plain TCP
     * @throws IllegalArgumentException if the files cannot be used
     */
    public static ListenerTls open(ListenerTlsConfig config, List<String> protocols, Disk disk) {
        return open(config, protocols, disk, Tls.provider(), REREAD);
    }

    /** @param interval how often the files are checked for changes */
    static ListenerTls open(
            ListenerTlsConfig config, List<String> protocols, Disk disk, SslProvider provider, Duration interval) {
        return new ListenerTls(config, protocols, disk, provider, interval);
    }

    static List<Path> files(ListenerTlsConfig config) {
        List<Path> files = new ArrayList<>();
        for (KeyFiles each : config.certificates()) {
            files.add(each.certificate());
            files.add(each.key());
        }
        config.clients().map(ListenerTlsConfig.Clients::authorities).ifPresent(files::add);
        return files;
    }

    /** The first handler of one connection. After the handshake an {@link SslHandler} is in its place. */
    public ChannelHandler newHandler(Channel channel) {
        Certificates<SslContext> now = certificates.current();
        if (config.certificates().size() == 1) {
            return withHandshakeTimeout(now.first().newHandler(channel.alloc()));
        }
        return new SniHandler(now, HELLO_BYTES_MAX, config.handshakeMax().toMillis()) {
            @Override
            protected SslHandler newSslHandler(SslContext context, ByteBufAllocator allocator) {
                return withHandshakeTimeout(context.newHandler(allocator));
            }
        };
    }

    private SslHandler withHandshakeTimeout(SslHandler handler) {
        handler.setHandshakeTimeout(config.handshakeMax().toMillis(), TimeUnit.MILLISECONDS);
        return handler;
    }

    private Certificates<SslContext> build(FileContents contents) throws GeneralSecurityException, SSLException {
        return Certificates.of(config, contents, identity -> context(identity, contents));
    }

    private SslContext context(CertifiedKey identity, FileContents contents)
            throws GeneralSecurityException, SSLException {
        SslContextBuilder builder = identity.serverBuilder()
                .sslProvider(provider)
                .protocols(
                        switch (config.oldest()) {
                            case TLS_1_2 -> List.of("TLSv1.3", "TLSv1.2");
                            case TLS_1_3 -> List.of("TLSv1.3");
                        })
                .applicationProtocolConfig(Tls.offering(protocols));
        if (config.clients().isPresent()) {
            ListenerTlsConfig.Clients clients = config.clients().get();
            builder.trustManager(contents.certificates(clients.authorities()))
                    .clientAuth(clients.required() ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL);
        }
        SslContext context = builder.build();
        if (context.sessionContext() instanceof OpenSslSessionContext sessions) {
            // Without explicit keys BoringSSL generates its own, and rotates them every other day.
            sessions.setTicketKeys();
        }
        return context;
    }

    /** Stops watching the files. */
    @Override
    public void close() {
        certificates.close();
    }
}
