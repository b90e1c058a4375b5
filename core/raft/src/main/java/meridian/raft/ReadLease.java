package meridian.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import meridian.base.Disk;
import meridian.base.Ticker;
import org.jspecify.annotations.Nullable;

/**
 * One member's state of read leases (decision 56). A voter promises the leader that no vote of its own takes effect for {@link #PROMISE}.
 * With the promises of a majority, the leader knows for {@link #VALIDITY} that there is no later leader.
 */
final class ReadLease {
    /** The default minimum election timeout. Not a setting: all members must agree on it, also across restarts and versions. */
    static final Duration PROMISE = Duration.ofMillis(750);

    /** Allows the leader's clock to run 10 % slower than a voter's. */
    static final Duration VALIDITY = PROMISE.multipliedBy(9).dividedBy(10);

    private static final Duration RENEWAL = PROMISE.dividedBy(5);

    /** @param configuration the log index of the membership. A majority of a later one need not include any voter that has promised */
    record Request(long term, long configuration, long sentAt) {}

    private final Ticker ticker;
    private final Disk disk;

    /** Exists while a promise may be in effect, so that only groups with leases delay votes after a start. */
    private final Path marker;

    /** Belongs to the caller of {@link #setEnabled}. */
    private boolean marked;

    private boolean enabled;
    private int suspensions;
    private long promisedAt;
    private volatile long requestedAt;
    private volatile @Nullable Request held;

    ReadLease(Ticker ticker, Disk disk, Path folder) {
        this.ticker = ticker;
        this.disk = disk;
        this.marker = folder.resolve("read-leases");
        this.marked = disk.exists(marker);
        this.requestedAt = ticker.nanos() - PROMISE.toNanos();
        this.promisedAt = marked ? ticker.nanos() : requestedAt;
    }

    /** Called periodically by one thread; may block. Members need not agree: earlier promises stay in effect. */
    void setEnabled(boolean wanted) {
        if (wanted && !marked) {
            disk.replace(marker, new byte[0]);
            marked = true;
        }
        synchronized (this) {
            enabled = wanted;
            dropIfInactive();
        }
        if (!wanted && marked && voteDelay().isZero()) {
            disk.delete(marker);
            marked = false;
        }
    }

    /** On a voter. It reads its term under the lock: a concurrent vote either prevents the promise or is delayed by it. */
    synchronized boolean promise(long term, LongSupplier ownTerm) {
        if (!enabled || ownTerm.getAsLong() > term) {
            return false;
        }
        promisedAt = ticker.nanos();
        return true;
    }

    /** How long a vote must be withheld, also one for this member itself. Call it after the vote has raised the term. */
    synchronized Duration voteDelay() {
        return remaining(promisedAt);
    }

    /** On the leader, before it sends anything. Empty if it wants no lease. */
    synchronized Optional<Request> request(long term, long configuration) {
        if (!isActive()) {
            return Optional.empty();
        }
        requestedAt = ticker.nanos();
        return Optional.of(new Request(term, configuration, requestedAt));
    }

    /** A majority has promised. The leader counts without a promise, since its own vote ends its term. */
    synchronized void granted(Request request) {
        if (isActive()) {
            held = request;
        }
    }

    boolean isHeld(long term, long configuration) {
        Request lease = held;
        return lease != null
                && lease.term == term
                && lease.configuration == configuration
                && ticker.since(lease.sentAt).compareTo(VALIDITY) < 0;
    }

    boolean isRenewalDue() {
        return ticker.since(requestedAt).compareTo(RENEWAL) >= 0;
    }

    /** Gives up the lease until {@link #resume}. Returns how long the voters would still delay an election. */
    synchronized Duration suspend() {
        suspensions++;
        dropIfInactive();
        return remaining(requestedAt);
    }

    synchronized void resume() {
        suspensions--;
    }

    private boolean isActive() {
        return enabled && suspensions == 0;
    }

    private void dropIfInactive() {
        if (!isActive()) {
            held = null;
        }
    }

    private Duration remaining(long since) {
        Duration left = PROMISE.minus(ticker.since(since));
        return left.isNegative() ? Duration.ZERO : left;
    }
}
