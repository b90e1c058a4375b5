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
            problems.add(String.valueOf(e.getMessage()));
        }
        return this;
    }

    /** @throws IllegalArgumentException with all problems */
    public void done() {
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(String.join("; ", problems));
        }
    }
}
