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

    /** Work that may find problems in a file. */
    public interface Check {
        void run() throws InterruptedException;
    }

    /** Returns the problems as data, so that they can be sent to another process. */
    public static Problem[] collect(Check check) throws InterruptedException {
        try {
            check.run();
            return new Problem[0];
        } catch (InvalidConfigException e) {
            return e.problems.toArray(Problem[]::new);
        }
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
     * @param line from 1
     * @param path of the key at fault, such as {@code process.command}; empty for the whole file
     */
    public record Problem(int line, String path, String text) {
        /** Returns a problem whose text begins with the path. */
        public static Problem at(int line, String path, String message) {
            return new Problem(line, path, path.isEmpty() ? message : path + ": " + message);
        }

        @Override
        public String toString() {
            return "line " + line + ": " + text;
        }
    }
}
