package meridian.edge.http;

import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;

/** Converts messages between HTTP/2 and HTTP/1.1. */
public final class StreamMessages {
    /** Values were validated during HPACK decoding; names may still be invalid. */
    private static final HttpHeadersFactory HEADERS =
            DefaultHttpHeadersFactory.headersFactory().withValueValidation(false);

    /** Connection-specific headers, which HTTP/2 forbids (RFC 9113, 8.2.2). */
    private static final Set<AsciiString> OF_CONNECTIONS = Set.of(
            HttpHeaderNames.CONNECTION,
            HttpHeaderNames.TRANSFER_ENCODING,
            HttpHeaderNames.UPGRADE,
            AsciiString.cached("keep-alive"),
            AsciiString.cached("proxy-connection"));

    private StreamMessages() {}

    public static HttpRequest request(int stream, Http2Headers from, boolean isWhole) throws Http2Exception {
        try {
            return request(from, isWhole);
        } catch (IllegalArgumentException e) {
            throw malformed(stream, e);
        }
    }

    private static HttpRequest request(Http2Headers from, boolean isWhole) {
        HttpMethod method = HttpMethod.valueOf(from.method().toString());
        CharSequence target = from.path() == null ? from.authority() : from.path();
        HttpHeaders headers = HEADERS.newHeaders();
        if (from.authority() != null) {
            headers.add(HttpHeaderNames.HOST, from.authority().toString());
        }
        StringBuilder cookies = null;
        for (Map.Entry<CharSequence, CharSequence> header : from) {
            CharSequence name = header.getKey();
            if (HttpHeaderNames.COOKIE.contentEquals(name)) {
                // Cookies may be split into several fields (RFC 9113, 8.2.3).
                cookies = cookies == null ? new StringBuilder() : cookies.append("; ");
                cookies.append(header.getValue());
            } else if (name.charAt(0) != ':') {
                headers.add(name, header.getValue().toString());
            }
        }
        if (cookies != null) {
            headers.add(HttpHeaderNames.COOKIE, cookies.toString());
        }
        if (!isWhole && !headers.contains(HttpHeaderNames.CONTENT_LENGTH)) {
            headers.set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        }
        return new DefaultHttpRequest(HttpVersion.HTTP_1_1, method, target.toString(), headers);
    }

    public static HttpHeaders trailers(int stream, Http2Headers from) throws Http2Exception {
        HttpHeaders trailers = HEADERS.newHeaders();
        try {
            from.forEach(
                    trailer -> trailers.add(trailer.getKey(), trailer.getValue().toString()));
            return trailers;
        } catch (IllegalArgumentException e) {
            throw malformed(stream, e);
        }
    }

    private static Http2Exception malformed(int stream, IllegalArgumentException why) {
        return Http2Exception.streamError(
                stream, Http2Error.PROTOCOL_ERROR, why, "Not representable in HTTP/1.1: %s", why.getMessage());
    }

    public static Http2Headers respond(HttpResponse from) {
        return ReadOnlyHttp2Headers.serverHeaders(false, from.status().codeAsText(), namesAndValues(from.headers()));
    }

    public static Http2Headers trailers(HttpHeaders from) {
        return ReadOnlyHttp2Headers.trailers(false, namesAndValues(from));
    }

    private static AsciiString[] namesAndValues(HttpHeaders headers) {
        AsciiString[] all = new AsciiString[headers.size() * 2];
        int count = 0;
        Iterator<Map.Entry<CharSequence, CharSequence>> each = headers.iteratorCharSequence();
        while (each.hasNext()) {
            Map.Entry<CharSequence, CharSequence> header = each.next();
            AsciiString name = AsciiString.of(header.getKey()).toLowerCase();
            if (!OF_CONNECTIONS.contains(name)) {
                all[count++] = name;
                all[count++] = AsciiString.of(header.getValue());
            }
        }
        return count == all.length ? all : Arrays.copyOf(all, count);
    }
}
