package meridian.bench;

import java.io.PrintWriter;
import java.util.Locale;

/** Progress messages for the user. Never on stdout, which is for the result. */
public final class Progress {
    private final PrintWriter out;

    public Progress(PrintWriter out) {
        this.out = out;
    }

    public void print(String format, Object... arguments) {
        out.println(String.format(Locale.ROOT, format, arguments));
        out.flush();
    }
}
