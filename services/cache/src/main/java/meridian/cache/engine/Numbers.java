package meridian.cache.engine;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Parses and formats numbers as Redis does. */
public final class Numbers {
    private static final int DECIMALS_MAX = 1000;

    private static final int DIGITS_MAX = 20;
    private static final double WHOLE_MAX = 1e17;
    private static final int PLAIN_DIGITS_MAX = 21;

    private Numbers() {}

    /** Only digits with an optional minus and no leading zeros; otherwise null. */
    public static @Nullable Long parse(byte[] text) {
        int length = text.length;
        if (length == 0 || length > DIGITS_MAX) {
            return null;
        }
        boolean negative = text[0] == '-';
        int i = negative ? 1 : 0;
        if (i == length || (text[i] == '0' && length > 1)) {
            return null;
        }
        long value = 0;
        for (; i < length; i++) {
            int digit = text[i] - '0';
            if (digit < 0 || digit > 9 || value < (Long.MIN_VALUE + digit) / 10) {
                return null;
            }
            // The negative range is larger by one.
            value = value * 10 - digit;
        }
        if (negative) {
            return value;
        }
        return value == Long.MIN_VALUE ? null : -value;
    }

    /** Null if it is invalid or NaN. */
    public static @Nullable Double parseReal(byte[] text) {
        String word = new String(text, StandardCharsets.ISO_8859_1);
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "inf", "+inf", "infinity", "+infinity" -> Double.POSITIVE_INFINITY;
            case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
            default -> parseFinite(word);
        };
    }

    private static @Nullable Double parseFinite(String word) {
        for (int i = 0; i < word.length(); i++) {
            char c = word.charAt(i);
            // Java accepts more than Redis, such as 1d and surrounding blanks.
            if ((c < '0' || c > '9') && c != '.' && c != '-' && c != '+' && c != 'e' && c != 'E') {
                return null;
            }
        }
        try {
            return Double.valueOf(word);
        } catch (NumberFormatException _) {
            return null;
        }
    }

    /** The shortest representation that round-trips. */
    public static String format(double value) {
        if (Double.isInfinite(value)) {
            return value > 0 ? "inf" : "-inf";
        }
        if (Double.isNaN(value)) {
            return "nan";
        }
        if (value == Math.rint(value) && Math.abs(value) < WHOLE_MAX) {
            return value == 0 && 1 / value < 0 ? "-0" : Long.toString((long) value);
        }
        BigDecimal exact = new BigDecimal(Double.toString(value)).stripTrailingZeros();
        int exponent = exact.precision() - exact.scale() - 1;
        if (exponent > -7 && exponent < PLAIN_DIGITS_MAX) {
            return exact.toPlainString();
        }
        String digits = exact.unscaledValue().abs().toString();
        return (value < 0 ? "-" : "")
                + digits.charAt(0)
                + (digits.length() > 1 ? "." + digits.substring(1) : "")
                + "e"
                + (exponent < 0 ? "-" : "+")
                + (Math.abs(exponent) < 10 ? "0" : "")
                + Math.abs(exponent);
    }

    public static byte[] bytes(long value) {
        return Long.toString(value).getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Null if it is invalid, or has so many digits that addition would be slow. */
    public static @Nullable BigDecimal parseDecimal(byte[] text) {
        try {
            BigDecimal number =
                    text.length > DECIMALS_MAX ? null : new BigDecimal(new String(text, StandardCharsets.ISO_8859_1));
            return number == null || Math.abs((long) number.scale()) > DECIMALS_MAX ? null : number;
        } catch (NumberFormatException _) {
            return null;
        }
    }

    public static byte[] bytes(BigDecimal number) {
        return number.stripTrailingZeros().toPlainString().getBytes(StandardCharsets.US_ASCII);
    }
}
