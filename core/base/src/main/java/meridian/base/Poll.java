package meridian.base;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for a state for which there is no notification. */
public final class Poll {
    private static final Duration INTERVAL_MIN = Duration.ofMillis(5);
    private static final Duration INTERVAL_MAX = Duration.ofMillis(100);

    private Poll() {}

    /** Returns false at the timeout, and if the thread is interrupted. */
    public static boolean until(Duration timeout, BooleanSupplier condition) {
        long start = Machine.ticker().nanos();
        while (!condition.getAsBoolean()) {
            long waited = Machine.ticker().nanos() - start;
            if (waited > timeout.toNanos() || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(Math.clamp(waited / 4, INTERVAL_MIN.toNanos(), INTERVAL_MAX.toNanos()));
        }
        return true;
    }

    /** Waits without a timeout, for a state that depends on an operator or on nodes that may not run yet. */
    public static void indefinitely(Duration interval, BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            LockSupport.parkNanos(interval.toNanos());
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }
}
