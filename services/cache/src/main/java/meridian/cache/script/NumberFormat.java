package meridian.cache.script;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;

/** Formats numbers as C's {@code printf} does. Java's formatter rounds the shortest decimal form, not the exact value. */
final class NumberFormat {
    private static final int LUA_DIGITS = 14;
    private static final double LUA_INTEGERS_MAX = 1e14;
    private static final int FIXED_EXPONENT_MIN = -4;

    private NumberFormat() {}

    /** As Lua 5.1 converts a number to a string: {@code %.14g}. */
    static String of(double value) {
        return value == Math.rint(value) && Math.abs(value) < LUA_INTEGERS_MAX
                ? Long.toString((long) value)
                : format('g', value, LUA_DIGITS);
    }

    /** @param conversion {@code e}, {@code f} or {@code g} */
    static String format(char conversion, double value, int precision) {
        String sign = value < 0 ? "-" : "";
        if (!Double.isFinite(value)) {
            return sign + (Double.isNaN(value) ? "nan" : "inf");
        }
        BigDecimal exact = new BigDecimal(Math.abs(value));
        return sign
                + switch (conversion) {
                    case 'f' ->
                        exact.setScale(precision, RoundingMode.HALF_EVEN).toPlainString();
                    case 'e' -> scientific(round(exact, precision + 1), precision);
                    default ->
                        general(round(exact, Math.max(1, precision)).stripTrailingZeros(), Math.max(1, precision));
                };
    }

    private static BigDecimal round(BigDecimal exact, int digits) {
        return exact.round(new MathContext(digits, RoundingMode.HALF_EVEN));
    }

    private static int exponent(BigDecimal value) {
        return value.precision() - value.scale() - 1;
    }

    private static String general(BigDecimal rounded, int digits) {
        int exponent = exponent(rounded);
        return exponent < FIXED_EXPONENT_MIN || exponent >= digits
                ? scientific(rounded, rounded.precision() - 1)
                : rounded.toPlainString();
    }

    private static String scientific(BigDecimal rounded, int decimals) {
        int exponent = exponent(rounded);
        return rounded.movePointLeft(exponent)
                        .setScale(decimals, RoundingMode.HALF_EVEN)
                        .toPlainString()
                + String.format(Locale.ROOT, "e%+03d", exponent);
    }
}
