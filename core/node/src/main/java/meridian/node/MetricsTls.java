package meridian.node;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslProvider;
import javax.net.ssl.SSLException;
import meridian.base.Disk;
import meridian.server.CertifiedKey;
import meridian.server.ReloadedFiles;
import meridian.server.TlsFiles;
import meridian.server.Trust;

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

    private static SslContext create(CertifiedKey identity, Trust trust) throws SSLException {
        return identity.serverBuilder()
                .sslProvider(SslProvider.JDK)
                .trustManager(trust.with(identity.chain().getFirst()).manager())
                .clientAuth(ClientAuth.REQUIRE)
                .build();
    }
}
