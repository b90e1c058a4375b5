package meridian.command;

import java.io.PrintWriter;

/** Progress bar for interactive terminals: one line, redrawn in place. */
public final class ProgressBar implements AutoCloseable {
    private static final int WIDTH = 40;

    private final PrintWriter terminal;
    private final boolean watched;
    private String shown = "";

    public ProgressBar(PrintWriter terminal, boolean watched) {
        this.terminal = terminal;
        this.watched = watched;
    }

    public void show(long done, long total) {
        show(done, total, "");
    }

    public void show(long done, long total, String activity) {
        long percent = total == 0 ? 100 : done * 100 / total;
        int full = Math.clamp(percent * WIDTH / 100, 0, WIDTH);
        draw(("  [" + "#".repeat(full) + " ".repeat(WIDTH - full) + "] " + percent + " % " + Text.printable(activity))
                .stripTrailing());
    }

    /** Leaves the line to what is printed next. */
    public void erase() {
        draw("");
    }

    private void draw(String line) {
        if (watched && !line.equals(shown)) {
            terminal.print((line.length() < shown.length() ? "\r" + " ".repeat(shown.length()) : "") + "\r" + line);
            terminal.flush();
            shown = line;
        }
    }

    @Override
    public void close() {
        if (!shown.isEmpty()) {
            terminal.println();
            terminal.flush();
        }
    }
}
