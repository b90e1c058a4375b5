package meridian.bench;

import java.time.Duration;
import java.util.List;
import meridian.bench.report.Window;

/** A running workload. */
public interface Traffic extends AutoCloseable {
    /** Runs it for this long. */
    void run(Duration duration);

    /** Resets the measurements. Only one thread opens and closes windows. */
    void openWindow();

    /** Returns the measurements since the window was opened. Some traffic ends with its only window. */
    Window closeWindow();

    /** Returns the load generator's processes, whose cost is not the system's. */
    List<Long> processIds();

    @Override
    void close();
}
