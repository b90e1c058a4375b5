package meridian.store;

import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import meridian.base.OnDemandThread;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Real threads. Readers and hub are platform threads because most of what they do is calling RocksDB, and a virtual
 * thread in native code holds on to its carrier.
 */
final class MachineThreads implements Threads {
    private static final Logger LOG = LoggerFactory.getLogger(MachineThreads.class);
    private static final long IDLE_SECONDS = 30;

    private final ScheduledThreadPoolExecutor timer;
    private final ThreadPoolExecutor readers;

    /** Its queue has no bound of its own: the hub asks for one run at a time. */
    private final ExecutorService hub = OnDemandThread.named("store-watch-hub");

    /** @param timerThread runs until the store is closed */
    MachineThreads(StoreConfig.Reads limits, Thread.Builder timerThread) {
        timer = new ScheduledThreadPoolExecutor(
                1, timerThread.name("store-timer").factory());
        timer.setRemoveOnCancelPolicy(true);
        readers = new ThreadPoolExecutor(
                limits.threads(),
                limits.threads(),
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(limits.waitingMax()),
                Thread.ofPlatform().daemon().name("store-reader-", 0).factory());
        readers.allowCoreThreadTimeOut(true);
    }

    @Override
    public void later(Duration pause, Runnable action) {
        try {
            timer.schedule(() -> run(action), pause.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            // The store is closed: nothing is done any more.
        }
    }

    /** The timer would keep a failure to itself. */
    private static void run(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            LOG.error("a delayed task failed", e);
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

    /** Lets what runs come to its end, because it may be reading files that are about to be closed. */
    @Override
    public void close() {
        timer.shutdownNow();
        timer.close();
        hub.close();
        readers.close();
    }
}
