package meridian.edge.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.Locale;
import java.util.Set;

/** Trailer filtering. Some servers merge trailers into the headers, where they could override decisions. */
public final class Trailers {
    /** Fields for routing, framing, authentication and processing (RFC 9110, 6.5.1). */
    private static final Set<String> FORBIDDEN = Set.of(
            "authorization",
            "cache-control",
            "connection",
            "content-encoding",
            "content-length",
            "content-range",
            "content-type",
            "cookie",
            "expect",
            "forwarded",
            "host",
            "keep-alive",
            "location",
            "max-forwards",
            "proxy-authorization",
            "proxy-connection",
            "range",
            "set-cookie",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade",
            "www-authenticate",
            "x-real-ip",
            "x-request-id");

    private Trailers() {}

    /** Removes forbidden trailers. Most messages have none. */
    public static void clean(LastHttpContent end) {
        HttpHeaders trailers = end.trailingHeaders();
        if (!trailers.isEmpty()) {
            trailers.names().stream().filter(Trailers::isForbidden).forEach(trailers::remove);
        }
    }

    private static boolean isForbidden(String name) {
        // Many origins cannot tell an underscore from a dash.
        String small = name.toLowerCase(Locale.ROOT).replace('_', '-');
        return FORBIDDEN.contains(small) || small.startsWith("x-forwarded-");
    }
}
