package meridian.cli;

import java.nio.file.Path;
import meridian.server.config.InvalidConfigException;

/** Prints the errors of a configuration file, one per line, under the file name. */
public final class ConfigProblems {
    private ConfigProblems() {}

    public static String describe(Path file, InvalidConfigException bad) {
        int count = bad.problems().size();
        return file + " has " + (count == 1 ? "a problem" : count + " problems") + ":\n  "
                + String.join("\n  ", bad.lines());
    }
}
