package meridian.testkit;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import meridian.base.Machine;

/** Polls a state that is reached eventually. It is not for retrying an operation that should succeed at once. */
public final class Await {
    /** Only a broken test reaches it, also on a busy machine. */
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final Duration INTERVAL_MIN = Duration.ofMillis(1);
    private static final Duration INTERVAL_MAX = Duration.ofMillis(50);

    private Await() {}

    /** The state was not reached in time, or the thread was interrupted. */
    public static final class TimedOut extends RuntimeException {
        private TimedOut(String message) {
            super(message);
        }
    }

    public static void await(Object expected, Supplier<?> actual) {
        await(String.valueOf(expected), actual, expected::equals);
    }

    /** Returns the first value that meets the condition. */
    public static <T> T await(String what, Supplier<T> actual, Predicate<? super T> condition) {
        return poll(what, TIMEOUT, actual, condition);
    }

    public static void until(String what, BooleanSupplier condition) {
        until(what, TIMEOUT, condition);
    }

    /** Returns how long it took. */
    public static Duration until(String what, Duration timeout, BooleanSupplier condition) {
        long start = Machine.ticker().nanos();
        poll(what, timeout, condition::getAsBoolean, Boolean::booleanValue);
        return Machine.ticker().since(start);
    }

    public static <T> T present(String what, Duration timeout, Supplier<Optional<T>> actual) {
        return poll(what, timeout, actual, Optional::isPresent).orElseThrow();
    }

    private static <T> T poll(String what, Duration timeout, Supplier<T> actual, Predicate<? super T> condition) {
        long start = Machine.ticker().nanos();
        T value = actual.get();
        while (!condition.test(value)) {
            Duration waited = Machine.ticker().since(start);
            if (Thread.currentThread().isInterrupted() || waited.compareTo(timeout) > 0) {
                throw new TimedOut("Waited " + waited.toSeconds() + " s without success: " + what
                        + "; the last value was: " + value);
            }
            LockSupport.parkNanos(Math.clamp(waited.toNanos() / 4, INTERVAL_MIN.toNanos(), INTERVAL_MAX.toNanos()));
            value = actual.get();
        }
        return value;
    }
}
