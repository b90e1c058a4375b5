package meridian.edge.service;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLException;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * Upstream TLS settings.
 *
 * @param trust the CA certificates; those of the Java runtime if absent
 * @param name for SNI and certificate verification; the endpoint's host if absent
 * @param certificate the gateway's client certificate, with its key
 * @param verify false only on a trusted network
 */
public record TlsConfig(
        Optional<Path> trust, Optional<String> name, Optional<Path> certificate, Optional<Path> key, boolean verify) {
    public TlsConfig {
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException("certificate and key go together: give both or none");
        }
    }

    public static TlsConfig read(Fields fields) {
        return new TlsConfig(
                file(fields, "trust", "Certificate authorities (PEM) for endpoints; the system's if absent."),
                fields.optional(
                        "name", Kinds.TEXT, "The name that endpoint certificates must match; their host if absent."),
                file(fields, "certificate", "The gateway's client certificate (PEM)."),
                file(fields, "key", "The key of that certificate (PEM, PKCS#8)."),
                fields.value("verify", Kinds.YES_OR_NO, "true", "Verify the endpoints' certificates."));
    }

    private static Optional<Path> file(Fields fields, String name, String meaning) {
        return fields.optional(name, Kinds.FILE, meaning).map(fields.folder()::resolve);
    }

    /**
     * For the gateway as the client.
     *
     * @throws IllegalArgumentException when a file cannot be used
     */
    SslContext context(Protocol protocol) {
        try {
            SslContextBuilder builder = SslContextBuilder.forClient();
            if (!verify) {
                builder.trustManager(InsecureTrustManagerFactory.INSTANCE).endpointIdentificationAlgorithm(null);
            } else if (trust.isPresent()) {
                builder.trustManager(trust.get().toFile());
            }
            if (certificate.isPresent() && key.isPresent()) {
                builder.keyManager(certificate.get().toFile(), key.get().toFile());
            }
            if (protocol == Protocol.HTTP2) {
                builder.applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        ApplicationProtocolNames.HTTP_2));
            }
            return builder.build();
        } catch (SSLException e) {
            throw new IllegalArgumentException("cannot set up TLS to endpoints: " + e.getMessage(), e);
        }
    }
}
