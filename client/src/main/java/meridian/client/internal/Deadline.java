package meridian.client.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.client.Machine;

/**
 * A deadline.
 *
 * @param nanos on {@link Machine#nanos}
 */
public record Deadline(long nanos) {
    /** Effectively infinite, but small enough that differences do not overflow. */
    private static final Duration LONGEST = Duration.ofDays(365L * 100);

    public static Deadline in(Duration time) {
        return after(Machine.nanos(), time);
    }

    public static Deadline after(long nanos, Duration time) {
        return new Deadline(nanos + (time.compareTo(LONGEST) > 0 ? LONGEST : time).toNanos());
    }

    public static Deadline none() {
        return in(LONGEST);
    }

    public long remainingNanos() {
        return nanos - Machine.nanos();
    }

    public boolean hasPassed() {
        return hasPassed(Machine.nanos());
    }

    public boolean hasPassed(long now) {
        return nanos - now <= 0;
    }

    /** Returns whether at most this time is left. */
    boolean isWithin(Duration time) {
        return remainingNanos() <= time.toNanos();
    }

    public Deadline earlier(Deadline other) {
        return nanos - other.nanos <= 0 ? this : other;
    }

    /** The future's result, or {@link TimeoutException}. */
    <T> T await(CompletableFuture<T> future) throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(Math.max(0, remainingNanos()), TimeUnit.NANOSECONDS);
    }
}
