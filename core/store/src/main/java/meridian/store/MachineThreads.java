package meridian.store;

import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import meridian.base.OnDemandThread;
import meridian.server.Tasks;

/**
 * Real threads. Readers and hub are platform threads because they mostly call RocksDB, and a virtual thread in native
 * code pins its carrier.
 */
public final class MachineThreads implements Threads {

    private static final long IDLE_SECONDS = 30;

    private final ScheduledThreadPoolExecutor timer;
    private final ThreadPoolExecutor readers;

    /** Its queue needs no bound: the hub schedules one run at a time. */
    private final ExecutorService hub = OnDemandThread.named("store-watch-hub");

    /** @param timerThread runs until the store is closed */
    public MachineThreads(StoreConfig.Reads limits, ThreadFactory timerThread) {
        timer = new ScheduledThreadPoolExecutor(1, timerThread);
        timer.setRemoveOnCancelPolicy(true);
        readers = new ThreadPoolExecutor(
                limits.threads(),
                limits.threads(),
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(limits.waitingMax()),
                Tasks.threads("store-reader-"));
        readers.allowCoreThreadTimeOut(true);
    }

    @Override
    public void later(Duration pause, Runnable action) {
        try {
            timer.schedule(() -> run(action), pause.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            // The store is closed: the task is dropped.
        }
    }

    /** The timer would swallow the exception. */
    private static void run(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error e) {
            Tasks.failed("A delayed task", e);
        }
    }

    @Override
    public Executor readers() {
        return readers;
    }

    @Override
    public Executor hub() {
        return hub;
    }

    /** Waits for running tasks, which may be reading files that are about to be closed. */
    @Override
    public void close() {
        timer.shutdownNow();
        timer.close();
        hub.close();
        readers.close();
    }
}
