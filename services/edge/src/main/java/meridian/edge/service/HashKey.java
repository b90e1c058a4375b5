package meridian.edge.service;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import meridian.edge.request.Request;
import meridian.server.config.Kind;
import org.jspecify.annotations.Nullable;

/**
 * The hash key for consistent hashing. A request without the header or cookie is hashed by its client.
 *
 * @param name of the header or cookie; empty for other kinds
 */
public record HashKey(By by, String name) {
    /** The kind of key. */
    public enum By {
        CLIENT,
        HOST,
        PATH,
        HEADER,
        COOKIE
    }

    static final Kind<HashKey> KIND =
            Kind.of("client, host, path, header NAME or cookie NAME", "client", HashKey::parse);

    private static final Pattern WORDS = Pattern.compile("\\s+");

    public HashKey {
        boolean isNamed = by == By.HEADER || by == By.COOKIE;
        if (isNamed == name.isEmpty()) {
            throw new IllegalArgumentException("a header or cookie needs its name, and nothing else has one");
        }
    }

    static HashKey parse(String text) {
        List<String> words = WORDS.splitAsStream(text.strip()).toList();
        String name = String.join(" ", words.subList(1, words.size()));
        return new HashKey(By.valueOf(words.getFirst().toUpperCase(Locale.ROOT)), name);
    }

    int of(Request request) {
        String text = text(request);
        return mix(text == null ? client(request) : text.hashCode());
    }

    private @Nullable String text(Request request) {
        return switch (by) {
            case CLIENT -> null;
            case HOST -> request.host();
            case PATH -> request.path();
            case HEADER -> request.headers().get(name);
            case COOKIE -> cookie(request);
        };
    }

    private @Nullable String cookie(Request request) {
        String header = request.headers().get(HttpHeaderNames.COOKIE);
        if (header == null) {
            return null;
        }
        for (Cookie cookie : ServerCookieDecoder.LAX.decode(header)) {
            if (cookie.name().equals(name)) {
                return cookie.value();
            }
        }
        return null;
    }

    /** Without the port, which differs per connection. */
    private static int client(Request request) {
        return request.client().address().getAddress().hashCode();
    }

    /** Mixes a hash; also derives the next choice for the same request. */
    static int mix(int hash) {
        int mixed = (hash ^ (hash >>> 16)) * 0x85ebca6b;
        mixed = (mixed ^ (mixed >>> 13)) * 0xc2b2ae35;
        return mixed ^ (mixed >>> 16);
    }
}
