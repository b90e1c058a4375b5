package meridian.edge.request;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import meridian.base.Bytes;

/** A local reply of the gateway. It may be reused, so it must not be modified. */
public record Reply(HttpResponseStatus status, HttpHeaders headers, Bytes body) {
    /** A human-readable message: what happened, and what to do about it. */
    public static Reply of(HttpResponseStatus status, String text) {
        HttpHeaders headers = new DefaultHttpHeaders().set(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=utf-8");
        return new Reply(status, headers, Bytes.utf8(text + "\n"));
    }

    public Reply with(CharSequence name, Object value) {
        return new Reply(status, headers.copy().set(name, value), body);
    }
}
