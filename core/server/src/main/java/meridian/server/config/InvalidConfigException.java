package meridian.server.config;

import java.util.Collection;
import java.util.List;

/** An invalid configuration, with all its errors. */
public final class InvalidConfigException extends IllegalArgumentException {
    private final List<Problem> problems;

    public InvalidConfigException(List<Problem> problems) {
        super(String.join("\n", problems.stream().map(Problem::toString).toList()));
        this.problems = List.copyOf(problems);
    }

    /** Returns one with a single {@link Problem#at problem}. */
    public static InvalidConfigException at(int line, String path, String message) {
        return new InvalidConfigException(List.of(Problem.at(line, path, message)));
    }

    public static void throwIfAny(Collection<Problem> problems) {
        if (!problems.isEmpty()) {
            throw new InvalidConfigException(List.copyOf(problems));
        }
    }

    public List<Problem> problems() {
        return problems;
    }

    /** Returns the same problems with only their paths, for those that were found in another text than the user's. */
    public InvalidConfigException withoutLines() {
        return new InvalidConfigException(problems.stream()
                .map(problem -> new Problem(0, problem.path, problem.text))
                .toList());
    }

    /** The errors as human-readable lines. */
    public List<String> lines() {
        return problems.stream().map(Problem::toString).toList();
    }

    /**
     * One error in a file.
     *
     * @param line from 1; 0 if the input was not a file
     * @param path of the key at fault, such as {@code process.command} or {@code routes.0.service}; empty for the whole file
     */
    public record Problem(int line, String path, String text) {
        /** Returns a problem whose text begins with the path. */
        public static Problem at(int line, String path, String message) {
            return new Problem(line, path, path.isEmpty() ? message : path + ": " + message);
        }

        @Override
        public String toString() {
            return line == 0 ? text : "line " + line + ": " + text;
        }
    }
}
