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
import meridian.base.Clock;
import org.jspecify.annotations.Nullable;

/** Dates in HTTP headers. An instance caches the value of the Date header for one event loop. */
public final class HttpDate {
    private static final DateTimeFormatter FORMAT = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH)
            .withZone(ZoneOffset.UTC);

    /** Netty's parser throws for a longer text. */
    private static final int LENGTH_MAX = 64;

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
