package meridian.server;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds carrier threads while no virtual thread can run.
 *
 * <p>A virtual thread that loads a class is pinned to its carrier. If all carriers wait like this for a lock that the JVM has
 * passed to an unmounted virtual thread, that thread never runs again, and no thread can load a class. With two processors,
 * two pinned threads are enough.
 */
public final class CarrierGuard {
    private static final Logger LOG = LoggerFactory.getLogger(CarrierGuard.class);
    private static final Duration INTERVAL = Duration.ofSeconds(3);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
    private static final int CARRIERS_MAX = 256;
    private static final int FILL_MAX = 65_536;

    @SuppressWarnings("UnnecessaryLambda") // It must be linked before a deadlock, since linking loads classes.
    private static final Runnable NOTHING = () -> {};

    private static final AtomicBoolean STARTED = new AtomicBoolean();

    private CarrierGuard() {}

    /** Starts the guard of this process, unless it is running. */
    public static void start() {
        if (STARTED.compareAndSet(false, true)) {
            Tasks.platformService("carrier-guard", CarrierGuard::run).start();
        }
    }

    private static void run() {
        // These load classes, which is impossible during the deadlock.
        VirtualThreadSchedulerMXBean scheduler =
                ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        ThreadFactory probes = Tasks.virtualThreads("carrier-probe");
        int usual = scheduler.getParallelism();
        while (!Thread.currentThread().isInterrupted()) {
            int carriers = scheduler.getParallelism();
            if (!canRun(probes)) {
                if (carriers < CARRIERS_MAX) {
                    scheduler.setParallelism(Math.min(4 * carriers, CARRIERS_MAX));
                    fillQueue(scheduler, probes);
                }
                continue;
            }
            if (carriers > usual) {
                scheduler.setParallelism(usual);
                // The logger may load classes, and must not block this thread.
                Tasks.run(
                        () -> LOG.info("Virtual threads had stalled, and continued with {} carrier threads", carriers));
            }
            LockSupport.parkNanos(INTERVAL.toNanos());
        }
    }

    /** The scheduler starts a carrier only when a task finds its queue empty or full, and stalled queues are not empty. */
    private static void fillQueue(VirtualThreadSchedulerMXBean scheduler, ThreadFactory probes) {
        Thread first = probes.newThread(NOTHING);
        int mounted = scheduler.getMountedVirtualThreadCount();
        first.start();
        for (int i = 0; i < FILL_MAX && first.isAlive() && scheduler.getMountedVirtualThreadCount() <= mounted; i++) {
            probes.newThread(NOTHING).start();
        }
    }

    private static boolean canRun(ThreadFactory probes) {
        Thread probe = probes.newThread(NOTHING);
        probe.start();
        try {
            return probe.join(PROBE_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return true;
        }
    }
}
