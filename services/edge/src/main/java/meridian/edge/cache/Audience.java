package meridian.edge.cache;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import meridian.edge.request.LoginCookies;
import meridian.edge.request.Request;

/**
 * The credentials of a request, and the most that a response is shared across. A response is stored from, and served
 * to, only requests that its audience includes.
 */
public enum Audience {
    /** No credentials. This is the audience of a response whose lifetime the origin did not state. */
    ANONYMOUS,
    /** Cookies at most. */
    COOKIES,
    /** The request may have an Authorization header, an API key, the gateway's own login or a client certificate (RFC 9111, 3.5). */
    AUTHORIZED;

    /** Parts of the names of headers with credentials, such as X-Api-Key and X-Auth-Token. */
    private static final List<String> CREDENTIALS =
            List.of("auth", "key", "token", "secret", "session", "credential", "password", "jwt", "signature");

    /** @param keyed the headers in the route's cache key; clients that differ in them share no response anyway */
    static Audience of(Request request, List<String> keyed) {
        if (request.headers().contains(HttpHeaderNames.AUTHORIZATION)
                || request.client().certificate().isPresent()
                || LoginCookies.areIn(request.headers())
                || hasCredentials(request.headers(), keyed)) {
            return AUTHORIZED;
        }
        return request.headers().contains(HttpHeaderNames.COOKIE) ? COOKIES : ANONYMOUS;
    }

    private static boolean hasCredentials(HttpHeaders headers, List<String> keyed) {
        Iterator<Map.Entry<CharSequence, CharSequence>> each = headers.iteratorCharSequence();
        while (each.hasNext()) {
            CharSequence name = each.next().getKey();
            for (int i = 0; i < CREDENTIALS.size(); i++) {
                if (AsciiString.containsIgnoreCase(name, CREDENTIALS.get(i))
                        && !keyed.contains(name.toString().toLowerCase(Locale.ROOT))) {
                    return true;
                }
            }
        }
        return false;
    }

    public boolean includes(Audience request) {
        return compareTo(request) >= 0;
    }

    /** The detail in Cache-Status when a request has too many credentials for a response. */
    public String detail() {
        return this == AUTHORIZED ? "authorization" : "cookie";
    }
}
