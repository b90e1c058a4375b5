package meridian.autoscale.policy;

import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * The current value of a {@link Signal}.
 *
 * @param value null if it is missing, or has not been sampled yet
 * @param demand the number of instances at which it would meet its target
 * @param active whether it needs at least one instance
 * @param error why it is missing
 */
public record Reading(
        String signal, @Nullable Double value, double target, double demand, boolean active, String error) {
    public Reading activeIf(boolean condition) {
        return new Reading(signal, value, target, demand, active || condition, error);
    }

    public String describe() {
        return value == null
                ? signal + (active ? " has a first request" : " has no value")
                : signal + " is " + format(value) + " (target " + format(target) + ")";
    }

    public static String format(double number) {
        return BigDecimal.valueOf(Math.round(number * 100), 2)
                .stripTrailingZeros()
                .toPlainString();
    }
}
