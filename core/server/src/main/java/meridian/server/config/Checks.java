package meridian.server.config;

import java.util.ArrayList;
import java.util.List;
import meridian.server.config.InvalidConfigException.Problem;

/** Cross-setting validation. Reports all violations at once. */
public final class Checks {
    private final List<String> problems = new ArrayList<>();

    public Checks unless(boolean holds, String problem) {
        if (!holds) {
            problems.add(problem);
        }
        return this;
    }

    /** For a check that throws {@link IllegalArgumentException}. */
    public Checks run(Runnable check) {
        try {
            check.run();
        } catch (IllegalArgumentException e) {
            problems.addAll(problemsOf(e));
        }
        return this;
    }

    /** @throws InvalidConfigException with all problems */
    public void done() {
        if (!problems.isEmpty()) {
            throw new InvalidConfigException(
                    problems.stream().map(text -> new Problem(0, "", text)).toList());
        }
    }

    /** Returns the separate problems of a failed check. */
    static List<String> problemsOf(IllegalArgumentException failure) {
        return failure instanceof InvalidConfigException all
                ? all.lines()
                : List.of(String.valueOf(failure.getMessage()));
    }
}
