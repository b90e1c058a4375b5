package meridian.base;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A single-thread executor whose thread ends when it is idle: for work that is rare, and too long in native code for a virtual one. */
public final class OnDemandThread {
    private static final long IDLE_SECONDS = 5;

    private OnDemandThread() {}

    /** Its queue has no bound: whoever gives it work must have one. */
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
