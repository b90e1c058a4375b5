package meridian.server.config;

import java.util.List;

/** An invalid configuration, with all its errors. */
public final class InvalidConfigException extends IllegalArgumentException {
    private final List<Problem> problems;

    public InvalidConfigException(List<Problem> problems) {
        super(String.join("\n", problems.stream().map(Problem::toString).toList()));
        this.problems = List.copyOf(problems);
    }

    public List<Problem> problems() {
        return problems;
    }

    /** The errors as human-readable lines. */
    public List<String> lines() {
        return problems.stream().map(Problem::toString).toList();
    }

    /** @param line in the file, from 1 */
    public record Problem(int line, String text) {
        @Override
        public String toString() {
            return "line " + line + ": " + text;
        }
    }
}
