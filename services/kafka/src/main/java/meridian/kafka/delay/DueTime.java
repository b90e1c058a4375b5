package meridian.kafka.delay;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import meridian.server.config.Kinds;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;

/** When a message is due, as its headers say. */
public final class DueTime {
    /** A moment: {@code 2027-01-31T08:00:00Z}, or milliseconds since 1970. */
    public static final String AT = "meridian-deliver-at";

    /** From when it was sent: {@code 10m}, or milliseconds. */
    public static final String DELAY = "meridian-delay";

    private DueTime() {}

    /**
     * In milliseconds; a message without such a header is due at once.
     *
     * @param sent when the message was sent
     * @throws IllegalArgumentException when a header makes no sense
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
            throw new IllegalArgumentException(AT + " is no time: " + text, e);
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
