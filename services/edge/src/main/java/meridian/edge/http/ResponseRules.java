package meridian.edge.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.HttpConversionUtil.ExtensionHeaderNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Refuses responses that a client could parse differently, beyond the decoder's checks. */
public final class ResponseRules {
    private ResponseRules() {}

    /** The error, or null if the response is valid. After an error the connection cannot be trusted. */
    public static @Nullable String refuse(HttpRequest requested, HttpResponse head) {
        HttpVersion version = head.protocolVersion();
        if (!version.equals(HttpVersion.HTTP_1_1) && !version.equals(HttpVersion.HTTP_1_0)) {
            return "it speaks " + version;
        }
        if (head.status().codeClass() == HttpStatusClass.UNKNOWN) {
            return "its status " + head.status().code() + " is invalid";
        }
        HttpHeaders headers = head.headers();
        if (head.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS)
                && !requested.headers().contains(HttpHeaderNames.UPGRADE)) {
            return "it switches protocols without being requested to";
        }
        return headers.contains(HttpHeaderNames.TRANSFER_ENCODING) && !isChunked(headers)
                ? "its transfer encoding is not supported"
                : null;
    }

    private static boolean isChunked(HttpHeaders headers) {
        List<String> codings = headers.getAll(HttpHeaderNames.TRANSFER_ENCODING);
        return codings.size() == 1 && HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(codings.getFirst());
    }

    /** Removes the headers that Netty adds to HTTP/2 responses. */
    public static void clean(HttpHeaders headers) {
        headers.remove(ExtensionHeaderNames.STREAM_ID.text());
    }
}
