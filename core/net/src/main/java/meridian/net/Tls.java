package meridian.net;

import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.server.CertificateNames;
import meridian.server.CertifiedKey;
import meridian.server.ReloadedFiles;
import meridian.server.TlsFiles;

/** Mutual TLS: both ends present a certificate from the cluster's CAs, issued to the node that they claim to be. */
final class Tls {
    private static final String PROTOCOL = "TLSv1.3";

    private final ReloadedFiles<Contexts> contexts;

    private Tls(ReloadedFiles<Contexts> contexts) {
        this.contexts = contexts;
    }

    private record Contexts(SslContext server, SslContext client) {}

    /** Throws {@link IllegalArgumentException} if the files cannot be used. */
    static Tls open(TlsFiles files) {
        return new Tls(files.open("peer.tls", Machine.disk(), Tls::create));
    }

    private static Contexts create(CertifiedKey identity, List<X509Certificate> authorities) throws SSLException {
        SslContext server = SslContextBuilder.forServer(identity.key(), identity.chain())
                .sslProvider(SslProvider.JDK)
                .protocols(PROTOCOL)
                .trustManager(authorities)
                .clientAuth(ClientAuth.REQUIRE)
                .build();
        // Peers are known by their node id and not by the host they run on, so the host's name is not checked.
        SslContext client = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .protocols(PROTOCOL)
                .endpointIdentificationAlgorithm(null)
                .trustManager(authorities)
                .keyManager(identity.key(), identity.chain())
                .build();
        return new Contexts(server, client);
    }

    SslHandler handler(Channel channel, boolean asServer, Duration timeout) {
        Contexts now = contexts.current();
        SslHandler handler = (asServer ? now.server : now.client).newHandler(channel.alloc());
        handler.setHandshakeTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        return handler;
    }

    /** Why the other end's certificate does not match its claimed identity. */
    Optional<String> misnamed(Channel channel, NodeId claimed) {
        try {
            Certificate[] chain = channel.pipeline()
                    .get(SslHandler.class)
                    .engine()
                    .getSession()
                    .getPeerCertificates();
            Set<String> names = CertificateNames.all((X509Certificate) chain[0]);
            return names.contains(claimed.name())
                    ? Optional.empty()
                    : Optional.of("the certificate is issued to " + names + ", not to node " + claimed
                            + ": put the node's id into its certificate as common name or DNS name");
        } catch (SSLPeerUnverifiedException | CertificateParsingException e) {
            return Optional.of("the certificate of node " + claimed + " cannot be read: " + e.getMessage());
        }
    }

    void close() {
        contexts.close();
    }
}
