package meridian.net;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.server.CertificateNames;
import meridian.server.JdkTls;
import meridian.server.ReloadedFiles;
import meridian.server.TlsFiles;

/** Mutual TLS: both ends present a certificate from the cluster's CAs, issued to the node that they claim to be. */
final class Tls {
    private static final String PROTOCOL = "TLSv1.3";
    private static final List<String> CIPHER_SUITES = List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384");

    private final ReloadedFiles<SSLContext> context;

    private Tls(ReloadedFiles<SSLContext> context) {
        this.context = context;
    }

    /** Throws {@link IllegalArgumentException} if the files cannot be used. */
    static Tls open(TlsFiles files) {
        return new Tls(files.open("peer.tls", Machine.disk(), JdkTls::context));
    }

    /** Peers are identified by node id, so the host name is not verified; see {@link #misnamed}. */
    SslHandler handler(boolean asServer, Duration timeout) {
        SSLEngine engine = context.current().createSSLEngine();
        engine.setUseClientMode(!asServer);
        engine.setNeedClientAuth(asServer);
        engine.setEnabledProtocols(new String[] {PROTOCOL});
        engine.setEnabledCipherSuites(CIPHER_SUITES.toArray(String[]::new));
        SslHandler handler = new SslHandler(engine);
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
        context.close();
    }
}
