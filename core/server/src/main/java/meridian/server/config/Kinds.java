package meridian.server.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import meridian.base.Address;
import meridian.base.Amount;
import meridian.base.Network;
import meridian.server.Regexes;

/** The kinds of values that more than one part of the configuration takes. */
public final class Kinds {
    private static final String DURATIONS = "[0-9.]+\\s*(us|ms|s|m|h|d)";
    private static final String SIZES = "[0-9.]+\\s*(B|KiB|MiB|GiB|TiB)?";

    public static final Kind<String> TEXT = Kind.of("a text", "text", text -> text);
    public static final Kind<String> NAME = matching(
            "[a-zA-Z0-9][a-zA-Z0-9._-]{0,62}", "a name of letters, digits, dots, dashes and underscores", "api");
    /** A name in the group {@code services}. */
    public static final Kind<String> SERVICE =
            new Kind<>("the name of a service", "api", "string", List.of(), NAME.parser(), "services", NAME.limits());

    public static final Kind<String> DOMAIN =
            matching("[a-z0-9-]+(\\.[a-z0-9-]++)*+", "a domain in lower case, such as apps.example.org", "example.org");

    public static final Kind<Path> FILE =
            Kind.of("a path; a relative one starts at this file's folder", "file", Path::of);
    public static final Kind<Address> ADDRESS =
            Kind.of("an address such as 127.0.0.1:8080", "127.0.0.1:8080", Address::parse);
    public static final Kind<Network> NETWORK = Kind.of("a network such as 10.0.0.0/8", "10.0.0.0/8", Network::parse);
    public static final Kind<Duration> DURATION = Kind.of(
                    "a duration such as 500ms, 10s, 5m or 1h", "1s", Amount::duration)
            .withPattern(DURATIONS);
    /** Positive and in whole milliseconds, so that it can be used as a millisecond timeout. */
    public static final Kind<Duration> PERIOD = Kind.of(
                    "a duration such as 500ms, 10s, 5m, 1h or 7d", "1s", Kinds::parsePeriod)
            .withPattern(DURATIONS);

    public static final Kind<Duration> PERIOD_OR_NONE = Kind.of(
                    "a duration such as 500ms, 10s, 5m, 1h or 7d, or 0s", "1s", Kinds::parseMillis)
            .withPattern(DURATIONS);
    public static final Kind<Long> BYTES = Kind.of("an amount such as 512KiB or 64MiB", "64KiB", Kinds::parseBytes)
            .withPattern(SIZES);
    public static final Kind<Long> BYTES_OR_NONE = Kind.of(
                    "an amount such as 512KiB or 64MiB, or 0", "64KiB", Amount::bytes)
            .withPattern(SIZES);
    /** A memory budget. */
    public static final Kind<Long> MEMORY =
            Kind.of("an amount such as 64MiB, or a share of the node's heap such as 10%", "64MiB", Kinds::parseMemory);

    /** The same, reduced to just under 2 GiB if it is more. */
    public static final Kind<Integer> MEMORY_SIZE =
            Kind.of(MEMORY.expects(), MEMORY.example(), text -> Math.clamp(parseMemory(text), 1, Integer.MAX_VALUE));

    /** A size that is allocated at once. */
    public static final Kind<Integer> SIZE = Kind.of(
                    "an amount such as 512KiB or 64MiB, less than 2GiB", "64KiB", Kinds::parseSize)
            .withPattern(SIZES);

    public static final Kind<Integer> COUNT = number("a whole number from 1", 1, Integer.MAX_VALUE);
    public static final Kind<Integer> COUNT_OR_NONE = number("a whole number from 0", 0, Integer.MAX_VALUE);
    public static final Kind<Integer> PERCENT = number("a whole number from 0 to 100", 0, 100);
    public static final Kind<Integer> STATUS = number("an HTTP status such as 503", 100, 599);
    public static final Kind<Double> FACTOR =
            new Kind<>("a number such as 1.5, greater than 0", "1.5", "number", List.of(), Kinds::parseFactor);
    public static final Kind<Boolean> YES_OR_NO =
            new Kind<>("true or false", "true", "boolean", List.of(), Kinds::parseYesOrNo);
    public static final Kind<com.google.re2j.Pattern> REGEX =
            Kind.of("a regular expression in the syntax of RE2", "[a-z]+", Regexes::compile);

    private static final int NANOS_PER_MILLI = 1_000_000;

    private Kinds() {}

    /** Returns the kind of the texts that match a regular expression. */
    public static Kind<String> matching(String regex, String expects, String example) {
        Pattern pattern = Pattern.compile(regex);
        Kind<String> kind = Kind.of(expects, example, text -> {
            if (!pattern.matcher(text).matches()) {
                throw new IllegalArgumentException("is not " + expects);
            }
            return text;
        });
        return kind.withPattern(regex);
    }

    /** A number within inclusive bounds. */
    public static Kind<Integer> number(String expects, int least, int most) {
        Kind<Integer> kind = new Kind<>(expects, String.valueOf(least), "integer", List.of(), text -> {
            int number = Integer.parseInt(text);
            if (number < least || number > most) {
                throw new IllegalArgumentException("out of range");
            }
            return number;
        });
        return kind.withLimit("minimum", least).withLimit("maximum", most);
    }

    private static Duration parsePeriod(String text) {
        Duration period = parseMillis(text);
        if (period.isZero()) {
            throw new IllegalArgumentException("nothing");
        }
        return period;
    }

    private static Duration parseMillis(String text) {
        Duration duration = Amount.duration(text);
        if (duration.toNanosPart() % NANOS_PER_MILLI != 0) {
            throw new IllegalArgumentException("finer than a millisecond");
        }
        return duration;
    }

    private static long parseBytes(String text) {
        long bytes = Amount.bytes(text);
        if (bytes == 0) {
            throw new IllegalArgumentException("nothing");
        }
        return bytes;
    }

    private static long parseMemory(String text) {
        if (!text.matches("[1-9][0-9]{0,2}%")) {
            return parseBytes(text);
        }
        return Runtime.getRuntime().maxMemory() / 100 * Integer.parseInt(text.substring(0, text.length() - 1));
    }

    private static int parseSize(String text) {
        long bytes = parseBytes(text);
        if (bytes > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("too much");
        }
        return (int) bytes;
    }

    private static double parseFactor(String text) {
        double factor = Double.parseDouble(text);
        if (!(factor > 0) || Double.isInfinite(factor)) {
            throw new IllegalArgumentException("out of range");
        }
        return factor;
    }

    private static boolean parseYesOrNo(String text) {
        return switch (text) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException("neither true nor false");
        };
    }
}
