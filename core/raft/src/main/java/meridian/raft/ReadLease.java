package meridian.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import meridian.base.Disk;
import meridian.base.Invariant;
import meridian.base.Ticker;
import org.jspecify.annotations.Nullable;

/**
 * Lets a Raft leader serve linearizable reads without asking other members. Each member of a group has one instance, for its roles as voter
 * and as leader. Leases are off unless a space enables them (decision 56).
 *
 * <p>A leader may read from its commit index only if no later leader exists and it has committed an entry of its own term.
 * Without a lease, {@link LeaderCheck} asks a majority to confirm
 * that after each read arrives. With leases, the same round also rules out a later leader for a short time to come:
 *
 * <ol>
 *   <li>The leader notes the time <i>before</i> it sends the round ({@link #request}).
 *   <li>A voter that knows no later term makes a <i>promise</i>: no vote of its own takes effect for the next 750 ms ({@link #promise}).
 *   <li>With the promises of a majority the leader holds the <i>lease</i>, until 675 ms after the time that it noted ({@link #granted}). It
 *       counts itself without a promise, since a vote of its own would end its term, and so its lease.
 *   <li>Each read checks the lease ({@link #isHeld}), and renews it in the background if the last request is 150 ms old. A read that finds
 *       no lease waits for a round, as it would without leases.
 * </ol>
 *
 * <pre>
 * leader:  no lease --a majority promises--> held --expiry, new term, new members, suspended, disabled--> no lease
 * voter:   free --promise, or a start with the marker file--> bound --750 ms without a promise--> free
 * </pre>
 *
 * <p>A bound voter delays votes instead of refusing them. Ratis handles the vote request at once, which raises the voter's term and so
 * prevents further promises to the old leader. {@link NodeRpc} then withholds the reply for {@link #voteDelay}. A bound candidate withholds
 * the replies that it receives, which delays its vote for itself. So no kind of election needs a rule of its own.
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>No later leader is elected while a lease is held. Its majority would include the holder, or a voter whose promise began after the
 *       lease and lasts longer.
 *   <li>A lease belongs to one term and one membership. A majority of other members need not include a voter that has promised.
 *   <li>A concurrent vote either prevents a promise or is delayed by it, because the promise reads the term under this object's lock.
 *   <li>A marker file is on the voter's disk from before its first promise until its last one has expired.
 * </ul>
 *
 * <h2>Failures</h2>
 *
 * <ul>
 *   <li><b>The leader crashes, is cut off, or its process is paused:</b> its lease expires before the promises do. The election waits for
 *       them, at most 750 ms. Before a planned transfer the leader waits instead, while it still serves writes ({@link #suspend}).
 *   <li><b>A reply is late:</b> less of the lease remains, since it counts from the request.
 *   <li><b>A voter restarts:</b> it has forgotten when it promised. If it finds the marker file, it treats its start as a promise.
 *   <li><b>Members disagree on the setting:</b> a voter that has it off confirms the term without a promise, and keeps its earlier ones.
 *   <li><b>Clocks are wrong:</b> wall clocks are not used. But a read can be stale if the leader's monotonic clock runs more than 10 %
 *       slower than a voter's, or stops because its machine is suspended. Writes never depend on a lease.
 * </ul>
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

    /** Whether the marker exists. Only {@link #setEnabled} changes it, and only while leases are disabled. */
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

    /** Switches leases on or off; earlier promises stay in effect. One thread calls this periodically, and it may block. */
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

    /** Makes a promise to the leader of the term, unless leases are off or this voter knows a later term. Returns whether it has. */
    synchronized boolean promise(long term, LongSupplier ownTerm) {
        if (!enabled || ownTerm.getAsLong() > term) {
            return false;
        }
        Invariant.check(marked, "a restart would forget this promise");
        promisedAt = ticker.nanos();
        return true;
    }

    /** Returns how long a vote must be withheld, also one for this member itself. Call it after the vote has raised the term. */
    synchronized Duration voteDelay() {
        return remaining(promisedAt);
    }

    /** Begins a request for a lease, unless leases are off or suspended. The leader calls this before it sends anything. */
    synchronized Optional<Request> request(long term, long configuration) {
        if (!isActive()) {
            return Optional.empty();
        }
        requestedAt = ticker.nanos();
        return Optional.of(new Request(term, configuration, requestedAt));
    }

    /** Takes the lease, once a majority has promised. */
    synchronized void granted(Request request) {
        Invariant.check(!ticker.since(request.sentAt).isNegative(), "a lease would begin after its promises");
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
        Invariant.check(suspensions > 0, "leases were resumed more often than suspended");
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
