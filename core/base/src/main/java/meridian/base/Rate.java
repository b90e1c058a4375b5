package meridian.base;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A request rate with a burst.
 *
 * @param burst how many requests may arrive at once after a pause
 */
public record Rate(int count, Duration per, int burst) {

    private static final Pattern FORM = Pattern.compile("(\\d{1,9})\\s*/\\s*([smh])");

    public Rate {
        if (count < 1 || burst < 1) {
            throw new IllegalArgumentException("a rate of " + count + " with a burst of " + burst
                    + " allows no requests: both must be at least 1");
        }
    }

    public static Rate perSecond(int count) {
        return new Rate(count, Duration.ofSeconds(1), count);
    }

    /** Parses {@code 100/s}. The burst equals the count. */
    public static Rate parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a rate: expected one such as 100/s");
        }
        int count = Integer.parseInt(form.group(1));
        return new Rate(count, unit(form.group(2)), count);
    }

    private static Duration unit(String name) {
        return switch (name) {
            case "s" -> Duration.ofSeconds(1);
            case "m" -> Duration.ofMinutes(1);
            default -> Duration.ofHours(1);
        };
    }

    public Rate withBurst(int other) {
        return new Rate(count, per, other);
    }

    /** Returns the time between two requests, rounded up so that the rate is never exceeded. */
    long intervalNanos() {
        return Math.ceilDiv(per.toNanos(), count);
    }
}
