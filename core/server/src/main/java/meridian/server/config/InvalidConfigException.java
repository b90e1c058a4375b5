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

    public static void throwIfAny(Collection<Problem> problems) {
        if (!problems.isEmpty()) {
            throw new InvalidConfigException(List.copyOf(problems));
        }
    }

    public List<Problem> problems() {
        return problems;
    }

    /** The errors as human-readable lines. */
    public List<String> lines() {
        return problems.stream().map(Problem::toString).toList();
    }

    /**
     * One error in a file.
     *
     * @param line from 1; 0 if the input was not a file
     * @param path of the key at fault, such as {@code process.command}; empty for the whole file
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
