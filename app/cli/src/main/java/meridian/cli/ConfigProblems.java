package meridian.cli;

import java.nio.file.Path;
import meridian.server.config.InvalidConfigException;

/** Puts what is wrong with a configuration file on the screen: a line each, under the file's name. */
public final class ConfigProblems {
    private ConfigProblems() {}

    public static String describe(Path file, InvalidConfigException bad) {
        int count = bad.problems().size();
        return file + " has " + (count == 1 ? "a problem" : count + " problems") + ":\n  "
                + String.join("\n  ", bad.lines());
    }
}
