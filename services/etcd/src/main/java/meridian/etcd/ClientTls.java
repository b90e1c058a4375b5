package meridian.etcd;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import javax.net.ssl.SSLException;
import meridian.base.Disk;
import meridian.server.CertifiedKey;
import meridian.server.ReloadedFiles;
import meridian.server.TlsFiles;
import meridian.server.Trust;

/** TLS for the client port. */
final class ClientTls {
    /** The first one that the client also offers. gRPC clients offer only HTTP/2, JSON clients often both. */
    private static final ApplicationProtocolConfig PROTOCOLS = new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            ApplicationProtocolNames.HTTP_1_1,
            ApplicationProtocolNames.HTTP_2);

    private ClientTls() {}

    /** Throws {@link IllegalArgumentException} if the files cannot be used. */
    static ReloadedFiles<SslContext> open(TlsFiles files, Disk disk) {
        return files.open("client.tls", disk, ClientTls::create);
    }

    private static SslContext create(CertifiedKey identity, Trust trust) throws SSLException {
        SslContextBuilder builder =
                GrpcSslContexts.configure(identity.serverBuilder()).applicationProtocolConfig(PROTOCOLS);
        if (!trust.authorities().isEmpty()) {
            builder.trustManager(trust.manager()).clientAuth(ClientAuth.REQUIRE);
        }
        return builder.build();
    }
}
