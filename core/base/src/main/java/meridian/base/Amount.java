package meridian.base;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses a number with a unit, such as {@code 64MiB} or {@code 1.5s}. */
public final class Amount {
    private static final Pattern NUMBER_AND_UNIT = Pattern.compile("(\\d{1,12}(?:\\.\\d{1,6})?)\\s*([a-zA-Z]*)");
    private static final Map<String, Long> BYTES =
            Map.of("", 1L, "B", 1L, "KiB", 1L << 10, "MiB", 1L << 20, "GiB", 1L << 30, "TiB", 1L << 40);
    private static final Map<String, Duration> TIMES = Map.of(
            "us", Duration.ofNanos(1_000),
            "ms", Duration.ofMillis(1),
            "s", Duration.ofSeconds(1),
            "m", Duration.ofMinutes(1),
            "h", Duration.ofHours(1),
            "d", Duration.ofDays(1));

    private Amount() {}

    /** @throws IllegalArgumentException if the text is not a byte size */
    public static long bytes(String text) {
        Matcher amount = match(text);
        return (long) (Double.parseDouble(amount.group(1)) * unit(BYTES, amount.group(2), "bytes"));
    }

    /** @throws IllegalArgumentException if the text is not a duration */
    public static Duration duration(String text) {
        Matcher amount = match(text);
        Duration unit = unit(TIMES, amount.group(2), "time");
        return Duration.ofNanos(Math.round(Double.parseDouble(amount.group(1)) * unit.toNanos()));
    }

    /** Writes whole milliseconds in the largest unit that keeps them exact, such as {@code 90m}. */
    public static String written(Duration duration) {
        return Stream.of("d", "h", "m", "s", "ms")
                .filter(name -> duration.toMillis() % unit(TIMES, name, "time").toMillis() == 0)
                .map(name -> duration.dividedBy(unit(TIMES, name, "time")) + name)
                .findFirst()
                .orElseThrow();
    }

    private static Matcher match(String text) {
        Matcher amount = NUMBER_AND_UNIT.matcher(text);
        if (!amount.matches()) {
            throw new IllegalArgumentException("not a number and a unit");
        }
        return amount;
    }

    private static <T> T unit(Map<String, T> units, String name, String of) {
        T unit = units.get(name);
        if (unit == null) {
            throw new IllegalArgumentException("no unit of " + of);
        }
        return unit;
    }
}
