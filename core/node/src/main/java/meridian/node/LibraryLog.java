package meridian.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.HashMap;
import java.util.Map;
import meridian.base.Ticker;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/**
 * Log filter that limits library warnings to one line without a stack trace, and rate-limits them: unauthenticated
 * clients can trigger any number of them, and each would look like a bug.
 */
final class LibraryLog extends TurboFilter {
    private static final Logger LOG = LoggerFactory.getLogger(LibraryLog.class);
    private static final String OURS = "meridian.";
    private static final int PER_MINUTE = 20;
    private static final int LENGTH_MAX = 500;
    private static final long MINUTE_NANOS = 60_000_000_000L;

    private final Ticker ticker;
    private final Map<String, Integer> counts = new HashMap<>();
    private long begun;

    LibraryLog(Ticker ticker) {
        this.ticker = ticker;
        this.begun = ticker.nanos();
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            ch.qos.logback.classic.Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable error) {
        boolean isWarning = level.isGreaterOrEqual(Level.WARN) && level.isGreaterOrEqual(logger.getEffectiveLevel());
        // A null format is only an is-enabled check.
        if (format == null || !isWarning || logger.getName().startsWith(OURS)) {
            return FilterReply.NEUTRAL;
        }
        int count = count(logger.getName());
        if (count <= PER_MINUTE) {
            String end = count == PER_MINUTE ? " (and no more of that for a minute)" : "";
            LOG.warn("{}: {}{}", logger.getName(), text(format, arguments, error), end);
        }
        return FilterReply.DENY;
    }

    private static String text(String format, Object @Nullable [] arguments, @Nullable Throwable error) {
        // Takes the throwable from the last argument if none is passed separately.
        FormattingTuple tuple = MessageFormatter.arrayFormat(format, arguments);
        Throwable cause = error == null ? tuple.getThrowable() : error;
        String text = tuple.getMessage() + (cause == null ? "" : ": " + cause);
        String line = text.replaceAll("\\s*[\\r\\n]+\\s*", " ");
        return line.length() <= LENGTH_MAX ? line : line.substring(0, LENGTH_MAX) + "…";
    }

    private synchronized int count(String library) {
        long now = ticker.nanos();
        if (now - begun > MINUTE_NANOS) {
            begun = now;
            counts.clear();
        }
        return counts.merge(library, 1, Integer::sum);
    }
}
