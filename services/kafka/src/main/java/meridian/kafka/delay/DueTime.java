package meridian.kafka.delay;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import meridian.server.config.Kinds;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;

/** Parses a message's due time from its headers. */
public final class DueTime {
    /** A timestamp: {@code 2027-01-31T08:00:00Z}, or Unix milliseconds. */
    public static final String AT = "meridian-deliver-at";

    /** A delay from the send time: {@code 10m}, or milliseconds. */
    public static final String DELAY = "meridian-delay";

    private DueTime() {}

    /**
     * In milliseconds; a message without such a header is due immediately.
     *
     * @param sent the send time
     * @throws IllegalArgumentException if a header is invalid
     */
    static long of(Headers headers, long sent) {
        Optional<String> at = text(headers, AT);
        Optional<String> delay = text(headers, DELAY);
        return at.map(DueTime::moment)
                .or(() -> delay.map(text -> Math.addExact(sent, millis(text))))
                .orElse(sent);
    }

    private static Optional<String> text(Headers headers, String name) {
        return Optional.ofNullable(headers.lastHeader(name))
                .map(Header::value)
                .map(value -> new String(value, StandardCharsets.UTF_8).strip());
    }

    private static long moment(String text) {
        try {
            return isNumber(text) ? Long.parseLong(text) : Instant.parse(text).toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException(AT + " is not a valid time: " + text, e);
        }
    }

    private static long millis(String text) {
        return isNumber(text)
                ? Long.parseLong(text)
                : Kinds.DURATION.parser().apply(text).toMillis();
    }

    private static boolean isNumber(String text) {
        return !text.isEmpty() && text.chars().allMatch(each -> each >= '0' && each <= '9');
    }
}
