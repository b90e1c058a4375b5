package meridian.command;

import java.io.PrintWriter;

/** Progress bar for interactive terminals: one line, redrawn in place. */
public final class ProgressBar implements AutoCloseable {
    private static final int WIDTH = 40;

    private final PrintWriter terminal;
    private final boolean watched;
    private long shown = -1;

    public ProgressBar(PrintWriter terminal, boolean watched) {
        this.terminal = terminal;
        this.watched = watched;
    }

    public void show(long done, long total) {
        long percent = total == 0 ? 100 : done * 100 / total;
        if (watched && percent != shown) {
            shown = percent;
            int full = (int) (percent * WIDTH / 100);
            terminal.print("\r  [" + "#".repeat(full) + " ".repeat(WIDTH - full) + "] " + percent + " %");
            terminal.flush();
        }
    }

    @Override
    public void close() {
        if (watched && shown >= 0) {
            terminal.println();
            terminal.flush();
        }
    }
}
