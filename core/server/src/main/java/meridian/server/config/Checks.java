package meridian.server.config;

import java.util.ArrayList;
import java.util.List;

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

    /** @throws IllegalArgumentException with all problems */
    public void done() {
        if (!problems.isEmpty()) {
            throw new Violations(problems);
        }
    }

    /** Returns the separate problems of a failed check. */
    static List<String> problemsOf(IllegalArgumentException failure) {
        return failure instanceof Violations all ? all.problems : List.of(String.valueOf(failure.getMessage()));
    }

    private static final class Violations extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        private final transient List<String> problems;

        Violations(List<String> problems) {
            super(String.join("; ", problems));
            this.problems = List.copyOf(problems);
        }
    }
}
