package meridian.edge.socket;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import meridian.base.Machine;
import meridian.base.Ticker;

final class Await {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private Await() {}

    public static void until(String what, BooleanSupplier holds) {
        Ticker ticker = Machine.ticker();
        long begun = ticker.nanos();
        while (!holds.getAsBoolean()) {
            if (ticker.since(begun).compareTo(TIMEOUT) > 0) {
                throw new AssertionError("not within " + TIMEOUT + ": " + what);
            }
            LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
        }
    }
}
