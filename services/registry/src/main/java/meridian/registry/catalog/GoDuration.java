package meridian.registry.catalog;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations as Consul's API writes them, such as {@code 1m30s} or {@code 1.5s}. */
public final class GoDuration {
    private static final Pattern PART =
            Pattern.compile("\\G(\\d{1,19}(?:\\.\\d{0,9})?|\\.\\d{1,9})(ns|us|µs|ms|s|m|h)");
    private static final Map<String, Double> NANOS =
            Map.of("ns", 1.0, "us", 1e3, "µs", 1e3, "ms", 1e6, "s", 1e9, "m", 60e9, "h", 3600e9);
    private static final double NANOS_MAX = 1e18;

    private GoDuration() {}

    /** An empty text is zero. */
    public static Duration parse(String text) {
        Matcher part = PART.matcher(text);
        double nanos = 0;
        int end = text.equals("0") ? 1 : 0;
        while (part.find()) {
            nanos += Double.parseDouble(part.group(1)) * NANOS.getOrDefault(part.group(2), 0.0);
            end = part.end();
        }
        if (end < text.length() || nanos > NANOS_MAX) {
            throw RegistryException.invalid("Invalid duration: expected one such as 500ms, 10s or 1m30s.");
        }
        return Duration.ofNanos(Math.round(nanos));
    }
}
