package meridian.server;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import meridian.base.Disk;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import org.jspecify.annotations.Nullable;

/**
 * What proves who a port is, and who may come: PEM files.
 *
 * @param authorities whose certificates others have to show; none where they need not show any
 */
public record TlsFiles(Path certificate, Path key, Optional<Path> authorities) {
    /** Makes of the files what a port speaks. */
    @FunctionalInterface
    public interface Maker<T> {
        /** @param authorities empty where others need not show a certificate */
        T make(CertifiedKey identity, List<X509Certificate> authorities) throws SSLException;
    }

    /** @param authorities what stands under that name in the same group, which each kind of port reads for itself */
    public static TlsFiles read(Fields fields, Optional<Path> authorities) {
        Path folder = fields.folder();
        return new TlsFiles(
                folder.resolve(
                        fields.required("certificate", Kinds.FILE, "PEM file with this node's certificate chain.")),
                folder.resolve(
                        fields.required("key", Kinds.FILE, "PEM file with the certificate's private key (PKCS #8).")),
                authorities.map(folder::resolve));
    }

    /**
     * TLS that is made anew when the files change. For the next connection.
     *
     * @param setting what the files are called in the configuration
     * @param maker makes a {@link SslContext}, or several
     * @throws IllegalArgumentException if the files cannot be used
     */
    public <T> ReloadedFiles<T> open(String setting, Disk disk, Maker<T> maker) {
        return open(setting, disk, maker, ReloadedFiles.INTERVAL);
    }

    <T> ReloadedFiles<T> open(String setting, Disk disk, Maker<T> maker, Duration interval) {
        List<Path> files = new ArrayList<>(List.of(certificate, key));
        authorities.ifPresent(files::add);
        return ReloadedFiles.open(
                setting,
                files,
                disk,
                contents -> {
                    CertifiedKey identity = contents.identity(certificate, key);
                    return maker.make(
                            identity, authorities.isPresent() ? contents.certificates(authorities.get()) : List.of());
                },
                interval);
    }

    /**
     * For commands that talk to such a port.
     *
     * @throws IllegalArgumentException if the files cannot be used
     */
    public static SSLSocketFactory clientSockets(Path authorities, @Nullable Path certificate, @Nullable Path key) {
        SslContextBuilder builder =
                SslContextBuilder.forClient().sslProvider(SslProvider.JDK).trustManager(authorities.toFile());
        if (certificate != null && key != null) {
            builder.keyManager(certificate.toFile(), key.toFile());
        }
        try {
            return ((JdkSslContext) builder.build()).context().getSocketFactory();
        } catch (SSLException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
