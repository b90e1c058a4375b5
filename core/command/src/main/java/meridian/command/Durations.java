package meridian.command;

import java.time.Duration;
import java.util.Locale;

/** Formats short durations with three or four digits and a suitable unit. */
public final class Durations {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double THOUSAND = 1e3;
    private static final double TEN = 10;
    private static final double HUNDRED = 100;
    private static final String[] UNITS = {"ns", "µs", "ms", "s"};

    private Durations() {}

    public static String of(Duration time) {
        double value = time.toNanos();
        int unit = 0;
        while (Math.abs(value) >= THOUSAND && unit < UNITS.length - 1) {
            value /= THOUSAND;
            unit++;
        }
        return String.format(Locale.ROOT, "%." + digits(unit, Math.abs(value)) + "f %s", value, UNITS[unit]);
    }

    private static int digits(int unit, double value) {
        if (unit == 0) {
            return 0;
        }
        return value < TEN ? 2 : value < HUNDRED ? 1 : 0;
    }

    /** With a sign, even if positive. */
    public static String signed(Duration time) {
        return (time.isNegative() ? "" : "+") + of(time);
    }

    public static Duration ofSeconds(double seconds) {
        return Duration.ofNanos(Math.round(seconds * NANOS_PER_SECOND));
    }

    public static double seconds(Duration time) {
        return time.toNanos() / NANOS_PER_SECOND;
    }
}
