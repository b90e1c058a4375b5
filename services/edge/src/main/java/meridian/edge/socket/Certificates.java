package meridian.edge.socket;

import io.netty.handler.ssl.SslContext;
import io.netty.util.Mapping;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Certificate selection by SNI.
 *
 * @param byName lowercase; {@code *.example.org} matches every host with one more label than {@code example.org}
 * @param first the default, for a missing or unknown name
 */
record Certificates(Map<String, SslContext> byName, SslContext first) implements Mapping<String, SslContext> {
    @Override
    public SslContext map(@Nullable String name) {
        if (name == null) {
            return first;
        }
        String host = name.toLowerCase(Locale.ROOT);
        SslContext exact = byName.get(host);
        if (exact != null) {
            return exact;
        }
        int dot = host.indexOf('.');
        return dot < 0 ? first : byName.getOrDefault("*" + host.substring(dot), first);
    }
}
