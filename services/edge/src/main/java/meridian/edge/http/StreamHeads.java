package meridian.edge.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;

/** Refuses HTTP/2 requests that are incomplete or cannot be expressed in HTTP/1.1 (RFC 9113, 8.3.1 and 10.3). */
final class StreamHeads {
    private StreamHeads() {}

    static void check(int stream, Http2Headers headers) throws Http2Exception {
        CharSequence method = headers.method();
        CharSequence path = headers.path();
        CharSequence authority = headers.authority();
        if (method == null) {
            throw malformed(stream, "no method");
        }
        if (HttpMethod.CONNECT.asciiName().contentEquals(method)) {
            if (authority == null) {
                throw malformed(stream, "no authority to connect to");
            }
        } else if (headers.scheme() == null) {
            throw malformed(stream, "no scheme");
        } else if (path == null || !isPath(path)) {
            throw malformed(stream, "no path");
        }
        CharSequence host = headers.get(HttpHeaderNames.HOST);
        if (host != null && authority != null) {
            if (!AsciiString.contentEqualsIgnoreCase(host, authority)) {
                throw malformed(stream, "two hosts");
            }
            headers.remove(HttpHeaderNames.HOST);
        }
    }

    private static boolean isPath(CharSequence path) {
        return !path.isEmpty() && (path.charAt(0) == '/' || (path.length() == 1 && path.charAt(0) == '*'));
    }

    private static Http2Exception malformed(int stream, String what) {
        return Http2Exception.streamError(stream, Http2Error.PROTOCOL_ERROR, "The request has %s", what);
    }
}
