package meridian.chaos.load;

import java.util.Collection;
import java.util.stream.Collectors;
import meridian.chaos.base.ChaosFailure;

/**
 * A checker's result.
 *
 * @param problem empty if it passed
 */
public record Finding(String checker, String problem) {
    /** Runs a check that throws on a violation or a timeout. */
    public static Finding of(String checker, Runnable check) {
        try {
            check.run();
            return new Finding(checker, "");
        } catch (AssertionError | ChaosFailure e) {
            return new Finding(checker, String.valueOf(e.getMessage()));
        }
    }

    public boolean isGood() {
        return problem.isEmpty();
    }

    public static void require(boolean holds, String format, Object... arguments) {
        if (!holds) {
            throw new AssertionError(String.format(format, arguments));
        }
    }

    /** Formats evidence, one item per line. */
    public static String lines(Collection<?> things) {
        return things.stream().map(it -> it + "\n").collect(Collectors.joining());
    }
}
