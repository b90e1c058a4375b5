package meridian.testcluster;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import meridian.base.Machine;

/** Polls a state that a cluster reaches eventually. Not for retrying an operation that should succeed at once. */
public final class Await {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration INTERVAL = Duration.ofMillis(50);

    private Await() {}

    public static void await(Object expected, Supplier<?> actual) {
        await(String.valueOf(expected), actual, expected::equals);
    }

    /** Returns the first value that meets the condition. On a timeout or an interrupt, fails with the last value. */
    public static <T> T await(String description, Supplier<T> actual, Predicate<? super T> condition) {
        long start = Machine.ticker().nanos();
        T value = actual.get();
        while (!condition.test(value)) {
            LockSupport.parkNanos(INTERVAL.toNanos());
            if (Thread.currentThread().isInterrupted()
                    || Machine.ticker().since(start).compareTo(TIMEOUT) > 0) {
                throw new AssertionError("Timed out waiting for " + description + "; the last value was: " + value);
            }
            value = actual.get();
        }
        return value;
    }
}
