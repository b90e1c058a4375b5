package meridian.bench;

import java.time.Duration;
import java.util.List;
import meridian.bench.report.Window;

/** A workload under way. */
public interface Traffic extends AutoCloseable {
    /** Lets it go on for this long. */
    void run(Duration duration);

    /** Forgets what was measured so far. Only one thread opens and closes windows. */
    void openWindow();

    /** What happened since the window was opened. Some traffic ends with its only window. */
    Window closeWindow();

    /** The processes that make it, whose cost is not the system's. */
    List<Long> processIds();

    @Override
    void close();
}
