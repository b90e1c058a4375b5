package meridian.client;

import java.time.Duration;
import java.util.Optional;
import meridian.client.internal.Deadline;
import meridian.client.internal.Failures;

/**
 * A lease with a time to live. Attached keys are deleted when it expires. Only its owner renews it, with {@link
 * #renew}; a {@link Session} is a lease that the client renews automatically.
 */
public final class Lease implements AutoCloseable {
    private final Leases leases;
    private final long id;
    private final Duration timeToLive;

    Lease(Leases leases, long id, Duration timeToLive) {
        this.leases = leases;
        this.id = id;
        this.timeToLive = timeToLive;
    }

    /** Returns the lease ID. */
    public long id() {
        return id;
    }

    /** Returns the granted TTL, which may exceed the requested one. */
    public Duration timeToLive() {
        return timeToLive;
    }

    /** Resets the TTL, and returns it. Throws {@link SessionLostException} if the lease has ended. */
    public Duration renew() {
        Deadline deadline = Deadline.in(leases.calls().settings().timeLimit());
        long seconds = leases.renew(id, deadline).now();
        if (seconds <= 0) {
            throw new SessionLostException("the lease " + name() + " has ended and cannot be renewed", null);
        }
        return Duration.ofSeconds(seconds);
    }

    /** Returns the remaining TTL; empty if the lease has ended. */
    public Optional<Duration> remaining() {
        long seconds = leases.remaining(id).now();
        return seconds < 0 ? Optional.empty() : Optional.of(Duration.ofSeconds(seconds));
    }

    /** Revokes it, which deletes its keys. */
    @Override
    public void close() {
        try {
            leases.revoke(id, Deadline.in(leases.calls().settings().timeLimit()))
                    .uninterrupted();
        } catch (MeridianException e) {
            // A lease that is already gone is not an error.
            if (!Failures.isLeaseGone(e)) {
                throw e;
            }
        }
    }

    /** Returns the ID in hexadecimal, as etcd's tools print it and as it appears in queue keys. */
    public String name() {
        return Long.toHexString(id);
    }

    @Override
    public String toString() {
        return "Lease[" + name() + ", " + timeToLive + "]";
    }
}
