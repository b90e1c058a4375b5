package meridian.edge.proxy;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Simulates slow clients and origins. Not for waiting on the gateway. */
final class Pause {
    private static final CountDownLatch NEVER = new CountDownLatch(1);

    private Pause() {}

    static void of(Duration length) {
        try {
            if (NEVER.await(length.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new AssertionError("what never happens has happened");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
