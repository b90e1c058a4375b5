package meridian.edge.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.util.Iterator;
import java.util.List;
import meridian.edge.request.Reply;
import org.jspecify.annotations.Nullable;

/** Refuses ambiguous requests (RFC 9112), beyond the decoder's checks. */
public final class RequestRules {
    private static final String SCHEME_END = "://";

    private RequestRules() {}

    /** The refusal, or null if the request is valid. After a refusal the connection cannot be trusted. */
    public static @Nullable Reply refuse(HttpRequest request) {
        Throwable problem = request.decoderResult().cause();
        if (problem != null) {
            return unreadable(problem);
        }
        HttpVersion version = request.protocolVersion();
        if (version.majorVersion() != 1) {
            return Reply.of(HttpResponseStatus.HTTP_VERSION_NOT_SUPPORTED, "Only HTTP/1.1 and HTTP/2 are supported.");
        }
        String error = target(request);
        if (error == null) {
            error = host(request, version.minorVersion() >= 1);
        }
        return error == null ? transfer(request.headers()) : bad(error);
    }

    private static @Nullable String target(HttpRequest request) {
        String uri = request.uri();
        for (int i = 0; i < uri.length(); i++) {
            char character = uri.charAt(i);
            if (character <= ' ' || character > '~') {
                return "its target has a character that must be escaped";
            }
            if (character == '#') {
                return "its target has a fragment";
            }
        }
        return uri.equals("*") && !request.method().equals(HttpMethod.OPTIONS)
                ? "only OPTIONS may have the target *"
                : null;
    }

    private static @Nullable String host(HttpRequest request, boolean isNeeded) {
        HttpHeaders headers = request.headers();
        Iterator<? extends CharSequence> hosts = headers.valueCharSequenceIterator(HttpHeaderNames.HOST);
        CharSequence host = hosts.hasNext() ? hosts.next() : null;
        if (host == null && isNeeded) {
            return "it names no host";
        }
        if (hosts.hasNext()) {
            return "it names more than one host";
        }
        String uri = request.uri();
        if (uri.charAt(0) != '/' && uri.contains(SCHEME_END)) {
            // The target's authority takes precedence, and the origin must see no other (RFC 9112, 3.2.2).
            String authority = authority(uri);
            if (authority.isEmpty()) {
                return "its target names no host";
            }
            if (!authority.contentEquals(host == null ? "" : host)) {
                headers.set(HttpHeaderNames.HOST, authority);
            }
            host = authority;
        }
        return host == null || Hosts.isValid(host) ? null : "its host is not a name or address";
    }

    private static String authority(String uri) {
        int begin = uri.indexOf(SCHEME_END) + SCHEME_END.length();
        int end = begin;
        while (end < uri.length() && uri.charAt(end) != '/' && uri.charAt(end) != '?') {
            end++;
        }
        return uri.substring(begin, end);
    }

    private static @Nullable Reply transfer(HttpHeaders headers) {
        if (!headers.contains(HttpHeaderNames.TRANSFER_ENCODING)) {
            return null;
        }
        List<String> codings = headers.getAll(HttpHeaderNames.TRANSFER_ENCODING);
        String last = codings.getLast();
        if (codings.size() == 1 && HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(last)) {
            return null;
        }
        return last.endsWith(", chunked") && codings.stream().noneMatch(coding -> coding.startsWith("chunked"))
                ? Reply.of(HttpResponseStatus.NOT_IMPLEMENTED, "Only the chunked transfer encoding is supported.")
                : bad("its transfer encoding does not determine its length");
    }

    private static Reply unreadable(Throwable problem) {
        return switch (problem) {
            case TooLongHttpLineException _ ->
                Reply.of(HttpResponseStatus.REQUEST_URI_TOO_LONG, "The request line is too long.");
            case TooLongHttpHeaderException _ ->
                Reply.of(
                        HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE, "The headers of the request are too long.");
            default -> bad(String.valueOf(problem.getMessage()));
        };
    }

    public static boolean hasBody(HttpHeaders headers) {
        return headers.contains(HttpHeaderNames.TRANSFER_ENCODING)
                || !headers.get(HttpHeaderNames.CONTENT_LENGTH, "0").equals("0");
    }

    public static Reply bad(String why) {
        return Reply.of(HttpResponseStatus.BAD_REQUEST, "The request cannot be understood: " + why + ".");
    }
}
