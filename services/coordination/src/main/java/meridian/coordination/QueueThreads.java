package meridian.coordination;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import meridian.server.Tasks;

/** Real threads. Platform threads, because the store reads its disk in native code. */
final class QueueThreads implements Threads {
    private final ThreadPoolExecutor queues;
    private final ScheduledThreadPoolExecutor timer;

    QueueThreads(int threads) {
        queues = (ThreadPoolExecutor) Executors.newFixedThreadPool(threads, Tasks.threads("coordination-"));
        timer = new ScheduledThreadPoolExecutor(1, Tasks.threads("coordination-timer"));
        timer.setRemoveOnCancelPolicy(true);
    }

    @Override
    public Executor queues() {
        return task -> {
            try {
                queues.execute(task);
            } catch (RejectedExecutionException _) {
                // The node is stopping, which notifies the waiters.
            }
        };
    }

    @Override
    public Runnable later(Duration pause, Runnable action) {
        try {
            Future<?> task =
                    timer.schedule(() -> Tasks.run(action, Runnable::run), pause.toNanos(), TimeUnit.NANOSECONDS);
            return () -> task.cancel(false);
        } catch (RejectedExecutionException _) {
            // As above.
            return () -> {};
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        queues.shutdownNow();
    }
}
