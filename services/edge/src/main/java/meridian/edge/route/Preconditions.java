package meridian.edge.route;

import io.netty.handler.codec.CharSequenceValueConverter;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The preconditions of a file request (RFC 9110, 13).
 *
 * @param tag the file's ETag with its quotes; it contains no other quote and no comma
 */
record Preconditions(HttpHeaders headers, String tag, Instant modified) {
    private static final String WEAK = "W/";

    /** The result of the evaluation. */
    enum Verdict {
        SEND,
        /** Not modified. */
        KNOWN,
        /** Precondition failed. */
        FAILED
    }

    /** In the order of RFC 9110, 13.2.2. */
    Verdict verdict() {
        boolean failed = headers.contains(HttpHeaderNames.IF_MATCH)
                ? !names(HttpHeaderNames.IF_MATCH, false)
                : isNewerThan(HttpHeaderNames.IF_UNMODIFIED_SINCE, false);
        if (failed) {
            return Verdict.FAILED;
        }
        boolean known = headers.contains(HttpHeaderNames.IF_NONE_MATCH)
                ? names(HttpHeaderNames.IF_NONE_MATCH, true)
                : !isNewerThan(HttpHeaderNames.IF_MODIFIED_SINCE, true);
        return known ? Verdict.KNOWN : Verdict.SEND;
    }

    /**
     * Whether a range may be sent. A date is never enough: a client that got an ETag, as all do here, must send that
     * (RFC 9110, 13.1.5).
     */
    boolean allowRange() {
        String condition = headers.get(HttpHeaderNames.IF_RANGE);
        return condition == null || condition.strip().equals(tag);
    }

    private boolean names(AsciiString header, boolean weakly) {
        List<String> values = headers.getAll(header);
        return values.stream()
                .flatMap(value -> List.of(value.split(",", -1)).stream())
                .map(String::strip)
                .anyMatch(it -> it.equals("*") || it.equals(tag) || (weakly && it.equals(WEAK + tag)));
    }

    /** @param otherwise the result if the header is absent or not a date */
    private boolean isNewerThan(AsciiString header, boolean otherwise) {
        OptionalLong date = date(headers.get(header));
        // HTTP dates have whole seconds.
        return date.isEmpty() ? otherwise : modified.getEpochSecond() > date.getAsLong() / 1_000;
    }

    private static OptionalLong date(@Nullable String text) {
        try {
            return text == null
                    ? OptionalLong.empty()
                    : OptionalLong.of(CharSequenceValueConverter.INSTANCE.convertToTimeMillis(text));
        } catch (Exception _) {
            return OptionalLong.empty(); // Netty throws a checked exception without declaring it.
        }
    }
}
