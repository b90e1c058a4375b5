package meridian.coordination;

import java.time.Duration;
import java.util.concurrent.Executor;

/** The threads for the recipes' work. */
interface Threads extends AutoCloseable {
    /** For following queues: reads the disk at times. A queue has at most one task there. */
    Executor queues();

    /** Returns the cancel action. */
    Runnable later(Duration pause, Runnable action);

    /** Tasks that have not started are dropped. */
    @Override
    void close();
}
