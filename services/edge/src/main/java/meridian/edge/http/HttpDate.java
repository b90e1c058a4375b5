package meridian.edge.http;

import io.netty.handler.codec.DateFormatter;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Date;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import meridian.base.Clock;
import org.jspecify.annotations.Nullable;

/** The value of the Date header, to a second. For one event loop. */
public final class HttpDate {
    private static final DateTimeFormatter FORMAT = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH)
            .withZone(ZoneOffset.UTC);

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
    @SuppressWarnings("JavaUtilDate") // Netty's parser returns one.
    public static OptionalLong parse(@Nullable String text) {
        Date date = text == null ? null : DateFormatter.parseHttpDate(text);
        return date == null ? OptionalLong.empty() : OptionalLong.of(date.getTime());
    }
}
