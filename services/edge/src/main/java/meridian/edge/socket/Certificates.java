package meridian.edge.socket;

import io.netty.handler.ssl.SslContext;
import io.netty.util.Mapping;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.SSLException;
import meridian.server.CertifiedKey;
import meridian.server.FileContents;
import org.jspecify.annotations.Nullable;

/**
 * Certificate selection by SNI.
 *
 * @param byName lowercase; {@code *.example.org} matches every host with one more label than {@code example.org}
 * @param first the default, for a missing or unknown name
 */
record Certificates<T extends SslContext>(Map<String, T> byName, T first) implements Mapping<String, T> {
    /** Builds the context of one certificate. */
    @FunctionalInterface
    interface Builder<T> {
        T build(CertifiedKey identity) throws GeneralSecurityException, SSLException;
    }

    static <T extends SslContext> Certificates<T> of(
            ListenerTlsConfig config, FileContents contents, Builder<T> builder)
            throws GeneralSecurityException, SSLException {
        Map<String, T> byName = new LinkedHashMap<>();
        List<T> all = new ArrayList<>();
        for (KeyFiles files : config.certificates()) {
            CertifiedKey identity = contents.identity(files.certificate(), files.key());
            T context = builder.build(identity);
            all.add(context);
            for (String name : identity.names()) {
                byName.putIfAbsent(name, context);
            }
        }
        return new Certificates<>(Map.copyOf(byName), all.getFirst());
    }

    @Override
    public T map(@Nullable String name) {
        if (name == null) {
            return first;
        }
        String host = name.toLowerCase(Locale.ROOT);
        T exact = byName.get(host);
        if (exact != null) {
            return exact;
        }
        int dot = host.indexOf('.');
        return dot < 0 ? first : byName.getOrDefault("*" + host.substring(dot), first);
    }
}
