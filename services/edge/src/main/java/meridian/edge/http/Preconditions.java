package meridian.edge.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import java.util.OptionalLong;
import meridian.server.HttpDate;

/**
 * The preconditions of a request (RFC 9110, 13).
 *
 * @param tag the response's ETag; empty if it has none
 * @param modified the response's Last-Modified, in Unix milliseconds
 */
public record Preconditions(HttpHeaders headers, String tag, OptionalLong modified) {
    private static final String WEAK = "W/";

    /** The result of the evaluation. */
    public enum Verdict {
        SEND,
        NOT_MODIFIED,
        FAILED
    }

    /** Whether a request has If-None-Match or If-Modified-Since. */
    public static boolean isValidation(HttpHeaders request) {
        return request.contains(HttpHeaderNames.IF_NONE_MATCH) || request.contains(HttpHeaderNames.IF_MODIFIED_SINCE);
    }

    /** In the order of RFC 9110, 13.2.2. */
    public Verdict verdict() {
        boolean failed = headers.contains(HttpHeaderNames.IF_MATCH)
                ? !names(HttpHeaderNames.IF_MATCH, false)
                : isNewerThan(HttpHeaderNames.IF_UNMODIFIED_SINCE, false);
        if (failed) {
            return Verdict.FAILED;
        }
        boolean known = headers.contains(HttpHeaderNames.IF_NONE_MATCH)
                ? names(HttpHeaderNames.IF_NONE_MATCH, true)
                : !isNewerThan(HttpHeaderNames.IF_MODIFIED_SINCE, true);
        return known ? Verdict.NOT_MODIFIED : Verdict.SEND;
    }

    /** Whether a range may be sent. A date is never enough, since it may be weak (RFC 9110, 13.1.5). */
    public boolean allowRange() {
        String condition = headers.get(HttpHeaderNames.IF_RANGE);
        return condition == null || isSameStrongTag(condition.strip());
    }

    private boolean names(AsciiString header, boolean weakly) {
        return HeaderLists.of(headers, header).stream()
                .anyMatch(it -> it.equals("*") || (weakly ? opaque(it).equals(opaque(tag)) : isSameStrongTag(it)));
    }

    private boolean isSameStrongTag(String other) {
        return !tag.isEmpty() && !tag.startsWith(WEAK) && other.equals(tag);
    }

    private static String opaque(String tag) {
        return tag.startsWith(WEAK) ? tag.substring(WEAK.length()) : tag;
    }

    /** @param otherwise the result if a date is missing or invalid */
    private boolean isNewerThan(AsciiString header, boolean otherwise) {
        OptionalLong date = HttpDate.parse(headers.get(header));
        // HTTP dates have whole seconds.
        return (date.isEmpty() || modified.isEmpty())
                ? otherwise
                : modified.getAsLong() / 1_000 > date.getAsLong() / 1_000;
    }
}
