package meridian.server.config;

import java.util.List;
import meridian.server.config.InvalidConfigException.Problem;

/**
 * A file that may have problems, for the checks that follow its parsing.
 *
 * @param value has samples in place of invalid values
 */
public record Draft<T>(T value, List<Problem> problems) {

    /** Whether no problem is at, above or below a key such as {@code process.command}. */
    public boolean isValid(String path) {
        return problems.stream()
                .map(Problem::path)
                .noneMatch(at ->
                        at.isEmpty() || at.equals(path) || at.startsWith(path + ".") || path.startsWith(at + "."));
    }

    /** @throws InvalidConfigException with all problems */
    public T orThrow() {
        InvalidConfigException.throwIfAny(problems);
        return value;
    }
}
