package meridian.chaos.load;

import java.util.Collection;
import java.util.stream.Collectors;
import meridian.chaos.base.ChaosFailure;
import meridian.testkit.Await;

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
        } catch (AssertionError | ChaosFailure | Await.TimedOut e) {
            return new Finding(checker, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            return new Finding(checker, e.toString());
        }
    }

    public boolean isGood() {
        return problem.isEmpty();
    }

    /** The same, named after the workload or space that it is about. */
    public Finding about(String subject) {
        return new Finding(subject + ": " + checker, problem);
    }

    /** A line for each that did not pass. */
    public static String problems(Collection<Finding> findings) {
        return findings.stream()
                .filter(it -> !it.isGood())
                .map(it -> it.checker + "? " + it.problem)
                .collect(Collectors.joining("\n"));
    }

    public static void requireGood(Collection<Finding> findings) {
        require(findings.stream().allMatch(Finding::isGood), "%s", problems(findings));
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
