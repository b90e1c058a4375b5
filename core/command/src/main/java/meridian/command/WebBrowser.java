package meridian.command;

import java.io.IOException;
import java.util.stream.Stream;
import meridian.base.Machine;

/** Opens pages in the user's browser, or in the program that the variable {@code BROWSER} names. */
public final class WebBrowser {
    private WebBrowser() {}

    /** Returns whether there is a desktop on which a browser can appear. */
    public static boolean isAvailable() {
        return Stream.of("BROWSER", "DISPLAY", "WAYLAND_DISPLAY")
                        .anyMatch(name -> Machine.variable(name).isPresent())
                || (isMac() && Machine.variable("SSH_CONNECTION").isEmpty());
    }

    /** Returns whether the program could be started. */
    public static boolean open(String url) {
        try {
            new ProcessBuilder(Machine.variable("BROWSER").orElse(isMac() ? "open" : "xdg-open"), url)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private static boolean isMac() {
        return System.getProperty("os.name").startsWith("Mac");
    }
}
