package meridian.edge.cache;

import io.netty.handler.codec.http.HttpHeaderNames;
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
    /** Also an Authorization header or a client certificate (RFC 9111, 3.5). */
    AUTHORIZED;

    static Audience of(Request request) {
        if (request.headers().contains(HttpHeaderNames.AUTHORIZATION)
                || request.client().certificate().isPresent()) {
            return AUTHORIZED;
        }
        return request.headers().contains(HttpHeaderNames.COOKIE) ? COOKIES : ANONYMOUS;
    }

    public boolean includes(Audience request) {
        return compareTo(request) >= 0;
    }

    /** The detail in Cache-Status when a request has too many credentials for a response. */
    public String detail() {
        return this == AUTHORIZED ? "authorization" : "cookie";
    }
}
