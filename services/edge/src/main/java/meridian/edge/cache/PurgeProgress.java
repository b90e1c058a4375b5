package meridian.edge.cache;

import java.time.Duration;
import java.util.OptionalLong;
import meridian.base.Ticker;

/** How far a cache has followed its cluster's log of purges, and whether its responses may be served. Thread-safe. */
public final class PurgeProgress {
    private final boolean isReplicated;
    private final Duration offlineMax;
    private final Ticker ticker;
    private volatile OptionalLong applied;
    private volatile long begun;
    private volatile long currentUntil;
    private volatile boolean closed;

    /** @param applied empty if the cache begins empty, so that no earlier purge concerns it */
    PurgeProgress(OptionalLong applied, boolean isReplicated, Duration offlineMax, Ticker ticker) {
        this.applied = applied;
        this.isReplicated = isReplicated;
        this.offlineMax = offlineMax;
        this.ticker = ticker;
        this.currentUntil = ticker.nanos();
    }

    /** The number of the last purge that was applied. */
    public OptionalLong applied() {
        return applied;
    }

    /**
     * The number of the last purge that has begun. A parent must have applied it too: a request that starts while it is
     * being completed would otherwise store the parent's old response.
     */
    public long begun() {
        return Math.max(begun, applied.orElse(0));
    }

    /** Runs the purges up to this number. */
    public void advanceTo(long number, Runnable purges) {
        begun = number;
        purges.run();
        applied = OptionalLong.of(number);
    }

    /** @param nanos by the ticker; all purges that were committed before have been applied */
    public void confirm(long nanos) {
        currentUntil = nanos + offlineMax.toNanos();
    }

    public boolean isCurrent() {
        return !closed && (!isReplicated || ticker.nanos() - currentUntil < 0);
    }

    void close() {
        closed = true;
    }
}
