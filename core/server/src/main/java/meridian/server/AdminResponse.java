package meridian.server;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import meridian.base.Bytes;

/**
 * An admin HTTP response.
 *
 * @param headers in addition to the standard ones
 * @param stream streamed after the body
 */
public record AdminResponse(
        int status, String contentType, Bytes body, Map<String, String> headers, Optional<HttpStream> stream) {
    public static final int OK = 200;
    public static final int FOUND = 302;
    public static final int NOT_MODIFIED = 304;
    public static final int BAD_REQUEST = 400;
    public static final int UNAUTHORIZED = 401;
    public static final int FORBIDDEN = 403;
    public static final int NOT_FOUND = 404;
    public static final int METHOD_NOT_ALLOWED = 405;
    public static final int CONFLICT = 409;
    public static final int UNAVAILABLE = 503;

    public AdminResponse {
        headers = Map.copyOf(headers);
    }

    public AdminResponse(int status, String contentType, Bytes body) {
        this(status, contentType, body, Map.of(), Optional.empty());
    }

    /** @param json whose text is JSON, as that of Jackson's trees */
    public static AdminResponse json(int status, Object json) {
        return new AdminResponse(status, "application/json", Bytes.utf8(json + "\n"));
    }

    public static AdminResponse text(int status, String text) {
        return new AdminResponse(status, "text/plain; charset=utf-8", Bytes.utf8(text + "\n"));
    }

    /** Server-sent events. */
    public static AdminResponse events(HttpStream stream) {
        return new AdminResponse(OK, "text/event-stream", Bytes.EMPTY, Map.of(), Optional.of(stream));
    }

    public AdminResponse with(String header, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(header, value);
        return new AdminResponse(status, contentType, body, more, stream);
    }
}
