package meridian.store;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** The threads of the store's shell, behind a port so that a simulation can run everything on one thread. */
public interface Threads extends AutoCloseable {
    /** Runs a short task once after a delay, unless the store is closed by then. */
    void later(Duration pause, Runnable action);

    /** Runs tasks that may read the disk for long. Throws {@link RejectedExecutionException} if the queue is full. */
    Executor readers();

    /** Runs watch dispatch tasks serially. */
    Executor hub();

    @Override
    void close();
}
