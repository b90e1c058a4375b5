package meridian.node;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslProvider;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;
import meridian.base.Disk;
import meridian.server.CertifiedKey;
import meridian.server.ReloadedFiles;
import meridian.server.TlsFiles;

/**
 * TLS for the metrics port. Besides client certificates it accepts the node's own: a user who can read that key is the
 * operator, querying the status locally.
 */
final class MetricsTls {
    private MetricsTls() {}

    /** @throws IllegalArgumentException when the files cannot be used */
    static ReloadedFiles<SslContext> open(TlsFiles files, Disk disk) {
        return files.open("client.tls", disk, MetricsTls::create);
    }

    private static SslContext create(CertifiedKey identity, List<X509Certificate> authorities) throws SSLException {
        List<X509Certificate> trusted = new ArrayList<>(authorities);
        trusted.add(identity.chain().getFirst());
        return identity.serverBuilder()
                .sslProvider(SslProvider.JDK)
                .trustManager(trusted)
                .clientAuth(ClientAuth.REQUIRE)
                .build();
    }
}
