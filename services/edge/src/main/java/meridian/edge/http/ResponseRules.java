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

/** Refuses answers that a client could understand otherwise than we do, beyond what the decoder refuses. */
public final class ResponseRules {
    private ResponseRules() {}

    /** What is wrong with it, or null if all is well. After it the connection is not to be trusted any more. */
    public static @Nullable String refuse(HttpRequest asked, HttpResponse head) {
        HttpVersion version = head.protocolVersion();
        if (!version.equals(HttpVersion.HTTP_1_1) && !version.equals(HttpVersion.HTTP_1_0)) {
            return "it speaks " + version;
        }
        if (head.status().codeClass() == HttpStatusClass.UNKNOWN) {
            return "its status " + head.status().code() + " means nothing";
        }
        HttpHeaders headers = head.headers();
        if (head.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS)
                && !asked.headers().contains(HttpHeaderNames.UPGRADE)) {
            return "it goes on with another protocol, which nobody wanted";
        }
        return headers.contains(HttpHeaderNames.TRANSFER_ENCODING) && !isChunked(headers)
                ? "its transfer encoding is not known here"
                : null;
    }

    private static boolean isChunked(HttpHeaders headers) {
        List<String> codings = headers.getAll(HttpHeaderNames.TRANSFER_ENCODING);
        return codings.size() == 1 && HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(codings.getFirst());
    }

    /** Takes away what Netty adds to answers of HTTP/2. */
    public static void clean(HttpHeaders headers) {
        headers.remove(ExtensionHeaderNames.STREAM_ID.text());
    }
}
