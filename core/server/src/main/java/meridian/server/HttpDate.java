package meridian.server;

import io.netty.handler.codec.DateFormatter;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Date;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import meridian.base.Clock;
import org.jspecify.annotations.Nullable;

/** Dates in HTTP headers. An instance caches the value of the Date header for one event loop. */
public final class HttpDate {
    private static final DateTimeFormatter FORMAT = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH)
            .withZone(ZoneOffset.UTC);

    /** Netty's parser throws for a longer text. */
    private static final int LENGTH_MAX = 64;

    /** The three formats of RFC 9110, 5.6.7. */
    private static final Pattern WELL_FORMED = Pattern.compile(
            "[a-z]{3}, \\d\\d [a-z]{3} \\d{4} TIME gmt|[a-z]{6,9}, \\d\\d-[a-z]{3}-\\d\\d TIME gmt|[a-z]{3} [a-z]{3} [ \\d]\\d TIME \\d{4}"
                    .replace("TIME", "\\d\\d:\\d\\d:\\d\\d"),
            Pattern.CASE_INSENSITIVE);

    private final Clock clock;
    private long second;
    private String text = "";

    public HttpDate(Clock clock) {
        this.clock = clock;
    }

    public String now() {
        long current = TimeUnit.MILLISECONDS.toSeconds(clock.unixMillis());
        if (current != second) {
            second = current;
            text = format(TimeUnit.SECONDS.toMillis(current));
        }
        return text;
    }

    public static String format(long unixMillis) {
        return FORMAT.format(Instant.ofEpochMilli(unixMillis));
    }

    /** Returns whether the text has one of the standard formats. {@link #parse} accepts many more, and ignores time zones. */
    public static boolean isWellFormed(String text) {
        return WELL_FORMED.matcher(text).matches();
    }

    /** In Unix milliseconds; empty if the text is absent or not a date. */
    public static OptionalLong parse(@Nullable String text) {
        return instant(text).map(date -> OptionalLong.of(date.toEpochMilli())).orElse(OptionalLong.empty());
    }

    /** Empty if the text is absent or not a date. */
    @SuppressWarnings("JavaUtilDate") // Netty's parser returns one.
    public static Optional<Instant> instant(@Nullable String text) {
        Date date = text == null || text.length() > LENGTH_MAX ? null : DateFormatter.parseHttpDate(text);
        return Optional.ofNullable(date).map(Date::toInstant);
    }
}
