package meridian.base;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;

/** Formats numbers, durations and lists for messages. */
public final class Formats {
    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");
    private static final int UNIT = 1024;
    private static final double SHORT = 100;

    private Formats() {}

    /** As in "for 12 minutes". */
    public static String duration(long millis) {
        Duration time = Duration.ofMillis(Math.max(0, millis));
        if (time.toMinutes() < 1) {
            return count(Math.max(1, time.toSeconds()), "second");
        }
        if (time.toHours() < 2) {
            return count(time.toMinutes(), "minute");
        }
        return time.toDays() < 2 ? count(time.toHours(), "hour") : count(time.toDays(), "day");
    }

    public static String count(long count, String thing) {
        return count + " " + thing + (count == 1 ? "" : "s");
    }

    public static String bytes(long bytes) {
        double amount = bytes;
        int unit = 0;
        while (amount >= UNIT && unit < UNITS.size() - 1) {
            amount /= UNIT;
            unit++;
        }
        return String.format(Locale.ROOT, amount < SHORT && unit > 0 ? "%.1f %s" : "%.0f %s", amount, UNITS.get(unit));
    }

    public static String percent(double share) {
        return String.format(Locale.ROOT, share < 0.1 ? "%.1f %%" : "%.0f %%", 100 * share);
    }

    /** As in "n1, n2 and n3". */
    public static String list(List<String> names) {
        return join(names, " and ");
    }

    /** As in "n1, n2 or n3". */
    public static String either(List<String> names) {
        return join(names, " or ");
    }

    private static String join(List<String> names, String last) {
        return names.size() < 2
                ? String.join("", names)
                : String.join(", ", names.subList(0, names.size() - 1)) + last + names.getLast();
    }

    /** @param unixMillis 0 for never */
    public static String verified(long unixMillis) {
        return unixMillis == 0 ? "not verified yet" : "verified " + minute(unixMillis);
    }

    public static String minute(long unixMillis) {
        return Instant.ofEpochMilli(unixMillis)
                .truncatedTo(ChronoUnit.MINUTES)
                .toString()
                .replace(":00Z", "Z");
    }

    /** Returns a finite number with three significant digits, or with all of its whole part. */
    public static String number(double value) {
        BigDecimal exact = BigDecimal.valueOf(value);
        return exact.round(new MathContext(Math.max(3, exact.precision() - exact.scale())))
                .stripTrailingZeros()
                .toPlainString();
    }
}
