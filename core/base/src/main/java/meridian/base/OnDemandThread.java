package meridian.base;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A single-thread executor whose thread exits when idle: for rare work that spends too long in native code for a
 * virtual thread.
 */
public final class OnDemandThread {
    private static final long IDLE_SECONDS = 5;

    private OnDemandThread() {}

    /** Its queue is unbounded: the caller must limit its submissions. */
    public static ExecutorService named(String name) {
        return new ThreadPoolExecutor(
                0,
                1,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name(name).factory());
    }
}
