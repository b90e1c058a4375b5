package meridian.bench.lock;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.base.Ticker;

/**
 * Measures hand-overs: from the start of a release to the next acquisition. All holders are in this process, so one
 * ticker times both.
 */
final class HandOvers {
    private final Ticker ticker;
    private final AtomicInteger holders = new AtomicInteger();

    /** The first hand-over has no release, and counts from here. */
    private volatile long lettingGoNanos;

    HandOvers(Ticker ticker) {
        this.ticker = ticker;
        this.lettingGoNanos = ticker.nanos();
    }

    /** Records an acquisition. Returns the hand-over time, or empty if another client also holds the lock. */
    OptionalLong reported() {
        long took = ticker.nanos() - lettingGoNanos;
        boolean alone = holders.incrementAndGet() == 1;
        return alone ? OptionalLong.of(took) : OptionalLong.empty();
    }

    /** Records that the holder is about to release. */
    void lettingGo() {
        holders.decrementAndGet();
        lettingGoNanos = ticker.nanos();
    }
}
