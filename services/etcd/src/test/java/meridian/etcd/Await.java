package meridian.etcd;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import meridian.base.Machine;

/** Waits for a condition, with a deadline that only a broken test reaches. */
final class Await {
    private static final long TIMEOUT_SECONDS = 20;
    private static final long PAUSE_NANOS = 1_000_000;

    private Await() {}

    static void until(String what, BooleanSupplier condition) {
        long start = Machine.ticker().nanos();
        while (!condition.getAsBoolean()) {
            if (Machine.ticker().since(start).toSeconds() > TIMEOUT_SECONDS) {
                throw new AssertionError("not within " + TIMEOUT_SECONDS + " s: " + what);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
