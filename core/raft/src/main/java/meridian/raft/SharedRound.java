package meridian.raft;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import meridian.base.Ticker;
import org.jspecify.annotations.Nullable;

/**
 * Coalesces many callers into one round: each gets the result of a round that <em>starts</em> after it joined, shared
 * with all other waiters. The next round starts when none is in flight, or {@link #SPACING} after the previous one. So
 * fast rounds run one at a time, and slow ones, as between regions, overlap instead of delaying each other.
 */
final class SharedRound<T> {
    static final Duration SPACING = Duration.ofMillis(10);
    static final int IN_FLIGHT_MAX = 16;

    private final Ticker ticker;
    private final Timer timer;
    private final Supplier<CompletableFuture<T>> round;

    /** Guards the fields below. */
    private final Object lock = new Object();

    private int inFlight;
    private long startedAt;
    private boolean timerPending;
    private @Nullable CompletableFuture<T> next;

    SharedRound(Ticker ticker, Timer timer, Supplier<CompletableFuture<T>> round) {
        this.ticker = ticker;
        this.timer = timer;
        this.round = round;
    }

    CompletableFuture<T> join() {
        CompletableFuture<T> joined;
        synchronized (lock) {
            if (next == null) {
                next = new CompletableFuture<>();
            }
            joined = next;
        }
        startNext();
        return joined;
    }

    private void timerFired() {
        synchronized (lock) {
            timerPending = false;
        }
        startNext();
    }

    private void startNext() {
        CompletableFuture<T> waiters;
        synchronized (lock) {
            if (next == null || inFlight == IN_FLIGHT_MAX) {
                return;
            }
            long now = ticker.nanos();
            long wait = startedAt + SPACING.toNanos() - now;
            if (inFlight > 0 && wait > 0) {
                if (!timerPending) {
                    timerPending = true;
                    timer.after(wait, this::timerFired);
                }
                return;
            }
            inFlight++;
            startedAt = now;
            waiters = next;
            next = null;
        }
        round.get().whenComplete((result, failure) -> {
            synchronized (lock) {
                inFlight--;
            }
            startNext();
            if (failure != null) {
                waiters.completeExceptionally(failure);
            } else {
                waiters.complete(result);
            }
        });
    }
}
