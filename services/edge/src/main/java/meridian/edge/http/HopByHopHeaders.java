package meridian.edge.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.regex.Pattern;

/** Hop-by-hop headers (RFC 9110, 7.6.1). */
public final class HopByHopHeaders {
    private static final AsciiString PROXY_CONNECTION = AsciiString.cached("proxy-connection");
    private static final AsciiString KEEP_ALIVE = AsciiString.cached("keep-alive");
    private static final Pattern HTTP_OR_TLS = Pattern.compile("(?i)h2c|http|tls");
    private static final Pattern COMMA = Pattern.compile("\\s*,\\s*");

    /** Headers that a sender may not remove by naming them in Connection, since others rely on them. */
    private static final List<AsciiString> KEPT = List.of(
            HttpHeaderNames.HOST,
            HttpHeaderNames.AUTHORIZATION,
            HttpHeaderNames.CONTENT_LENGTH,
            HttpHeaderNames.TRANSFER_ENCODING,
            HttpHeaderNames.UPGRADE,
            HttpHeaderNames.TE);

    private HopByHopHeaders() {}

    /**
     * Whether the sender requests a protocol upgrade, such as to WebSocket. Not to another HTTP version: requests would
     * bypass routes and guards.
     */
    public static boolean isUpgrade(HttpHeaders headers) {
        return headers.contains(HttpHeaderNames.UPGRADE)
                && headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)
                // The origin may choose any protocol named in any of the headers.
                && headers.getAll(HttpHeaderNames.UPGRADE).stream()
                        .noneMatch(protocols -> HTTP_OR_TLS.matcher(protocols).find());
    }

    /** Removes them, except for those of an upgrade, which the next hop needs. */
    public static void remove(HttpHeaders headers, boolean upgrade) {
        List<String> connection = headers.getAll(HttpHeaderNames.CONNECTION);
        if (!connection.isEmpty()) {
            for (String names : connection) {
                if (!HttpHeaderValues.KEEP_ALIVE.contentEqualsIgnoreCase(names)) {
                    removeNamed(headers, names);
                }
            }
            headers.remove(HttpHeaderNames.CONNECTION);
        }
        headers.remove(KEEP_ALIVE);
        headers.remove(PROXY_CONNECTION);
        keepOnlyTrailers(headers);
        if (upgrade) {
            headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE);
        } else {
            headers.remove(HttpHeaderNames.UPGRADE);
        }
    }

    private static void removeNamed(HttpHeaders headers, String names) {
        COMMA.splitAsStream(names.strip())
                .filter(name -> !name.isEmpty() && KEPT.stream().noneMatch(kept -> kept.contentEqualsIgnoreCase(name)))
                .forEach(headers::remove);
    }

    /** "TE: trailers" also holds for the next hop, and gRPC requires it. */
    private static void keepOnlyTrailers(HttpHeaders headers) {
        if (headers.contains(HttpHeaderNames.TE)) {
            boolean trailers = headers.containsValue(HttpHeaderNames.TE, HttpHeaderValues.TRAILERS, true);
            headers.remove(HttpHeaderNames.TE);
            if (trailers) {
                headers.set(HttpHeaderNames.TE, HttpHeaderValues.TRAILERS);
            }
        }
    }
}
