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
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.handler.codec.http3.DefaultHttp3Headers;
import io.netty.handler.codec.http3.Http3Headers;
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

    /**
     * The request of an HTTP/3 stream, whose rules are those of HTTP/2.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static HttpRequest request(Http3Headers from, boolean isWhole) {
        Http2Headers validated = new DefaultHttp2Headers(true, true, from.size());
        from.forEach(header -> validated.add(header.getKey(), header.getValue()));
        if (OF_CONNECTIONS.stream().anyMatch(validated::contains)) {
            throw new IllegalArgumentException("the request has a connection-specific header");
        }
        try {
            StreamHeads.check(1, validated);
        } catch (Http2Exception e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return request(validated, isWhole);
    }

    /** For HTTP/3, without a status. */
    public static Http3Headers fields(HttpHeaders from) {
        Http3Headers fields = new DefaultHttp3Headers(false);
        AsciiString[] all = namesAndValues(from);
        for (int i = 0; i < all.length; i += 2) {
            fields.add(all[i], all[i + 1]);
        }
        return fields;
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
