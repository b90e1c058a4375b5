package meridian.chaos.base;

import java.time.Duration;
import java.util.List;

/** Blocking calls for which an interrupt ends the run. */
public final class Threads {
    private Threads() {}

    public static void join(List<Thread> threads) {
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ChaosFailure("Interrupted.", e);
        }
    }

    /** Sleeps, for fault durations and client think time. */
    public static void sleep(Duration length) {
        try {
            Thread.sleep(length);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ChaosFailure("Interrupted.", e);
        }
    }
}
