package meridian.edge.socket;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import meridian.base.Address;
import meridian.base.Disk;
import meridian.server.CertifiedKey;
import meridian.server.FileContents;
import meridian.server.ReloadedFiles;

/** TLS to the origins of one service. When the files change, new connections use the new content. */
public final class OriginTls implements AutoCloseable {
    private final OriginTlsConfig config;
    private final List<String> protocols;
    private final ReloadedFiles<SslContext> context;

    private OriginTls(OriginTlsConfig config, List<String> protocols, Disk disk) {
        this.config = config;
        this.protocols = protocols;
        this.context = ReloadedFiles.open("tls", files(config), disk, this::build);
    }

    /**
     * @param protocols offered by ALPN, in order of preference; none for plain TCP
     * @throws IllegalArgumentException if the files cannot be used
     */
    public static OriginTls open(OriginTlsConfig config, List<String> protocols, Disk disk) {
        return new OriginTls(config, List.copyOf(protocols), disk);
    }

    private static List<Path> files(OriginTlsConfig config) {
        List<Path> files = new ArrayList<>();
        config.trust().ifPresent(files::add);
        config.certificate().ifPresent(own -> files.addAll(List.of(own.certificate(), own.key())));
        return files;
    }

    /**
     * The first handler of a connection to an origin.
     *
     * @param handshakeMax the handshake timeout
     */
    public SslHandler newHandler(Channel channel, Address origin, Duration handshakeMax) {
        SslHandler handler =
                context.current().newHandler(channel.alloc(), config.name().orElse(origin.host()), origin.port());
        handler.setHandshakeTimeout(handshakeMax.toMillis(), TimeUnit.MILLISECONDS);
        return handler;
    }

    private SslContext build(FileContents contents) throws GeneralSecurityException, SSLException {
        SslContextBuilder builder = SslContextBuilder.forClient()
                .sslProvider(Tls.provider())
                .protocols("TLSv1.3", "TLSv1.2")
                .applicationProtocolConfig(Tls.offering(protocols));
        if (config.trust().isPresent()) {
            builder.trustManager(contents.certificates(config.trust().get()));
        }
        if (!config.verify()) {
            builder.trustManager(InsecureTrustManagerFactory.INSTANCE).endpointIdentificationAlgorithm(null);
        }
        if (config.certificate().isPresent()) {
            KeyFiles files = config.certificate().get();
            CertifiedKey own = contents.identity(files.certificate(), files.key());
            builder.keyManager(own.key(), own.chain());
        }
        return builder.build();
    }

    /** Stops watching the files. */
    @Override
    public void close() {
        context.close();
    }
}
