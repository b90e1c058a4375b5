package meridian.flow;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import meridian.base.Clock;

/** The newest log lines of a pipeline on this node. */
final class WorkerLog {
    private static final int LINES_MAX = 500;

    private final Clock clock;
    private final Deque<String> lines = new ArrayDeque<>();

    WorkerLog(Clock clock) {
        this.clock = clock;
    }

    synchronized void add(String line) {
        lines.add(Instant.ofEpochMilli(clock.unixMillis()) + " " + line.strip());
        if (lines.size() > LINES_MAX) {
            lines.removeFirst();
        }
    }

    synchronized String[] lines() {
        return lines.toArray(String[]::new);
    }
}
