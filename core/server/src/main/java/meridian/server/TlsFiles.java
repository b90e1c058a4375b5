package meridian.server;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import org.jspecify.annotations.Nullable;

/**
 * A port's TLS PEM files.
 *
 * @param authorities the CAs for peer certificates; empty if none are required
 */
public record TlsFiles(Path certificate, Path key, Optional<Path> authorities) {
    /** Builds a port's TLS context from the files. */
    @FunctionalInterface
    public interface Factory<T> {
        T create(CertifiedKey identity, Trust trust) throws SSLException;
    }

    /** @param authorities the key of that name in the same group, which each kind of port reads itself */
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
     * TLS that is rebuilt when the files change, for subsequent connections.
     *
     * @param setting the files' name in the configuration
     * @param maker builds one or more {@link SslContext}
     * @throws IllegalArgumentException if the files cannot be used
     */
    public <T> ReloadedFiles<T> open(String setting, Disk disk, Factory<T> maker) {
        return open(setting, disk, maker, ReloadedFiles.INTERVAL);
    }

    <T> ReloadedFiles<T> open(String setting, Disk disk, Factory<T> maker, Duration interval) {
        List<Path> files = new ArrayList<>(List.of(certificate, key));
        authorities.ifPresent(files::add);
        Optional<Path> revoked = authorities.map(file -> Trust.revokedFile(file, disk));
        revoked.ifPresent(files::add);
        return ReloadedFiles.open(
                setting,
                files,
                disk,
                contents -> {
                    CertifiedKey identity = contents.identity(certificate, key);
                    if (authorities.isEmpty()) {
                        return maker.create(identity, Trust.NONE);
                    }
                    Bytes keys = contents.byFile().getOrDefault(revoked.orElseThrow(), Bytes.EMPTY);
                    return maker.create(
                            identity, new Trust(contents.certificates(authorities.get()), Trust.parse(keys)));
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

    /** Returns the reader of a group whose optional key {@code authorities} has the given description. */
    public static Fields.Part<TlsFiles> withAuthorities(String meaning) {
        return fields -> read(fields, fields.optional("authorities", Kinds.FILE, meaning));
    }

    /**
     * Returns the TLS handler for a new connection. A port with {@link #authorities} requires a client certificate only while
     * access control is off, because nothing else keeps out the other users of the machine then.
     */
    public static SslHandler accept(SslContext context, ByteBufAllocator allocator, BooleanSupplier requiresLogin) {
        SslHandler handler = context.newHandler(allocator);
        if (handler.engine().getNeedClientAuth() && requiresLogin.getAsBoolean()) {
            handler.engine().setWantClientAuth(true);
        }
        return handler;
    }
}
