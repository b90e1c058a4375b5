package meridian.store.lease;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import meridian.store.Store;

/**
 * This node's lease table for one term as leader: it sees grants and revocations from the start, and loads the earlier
 * leases a little later.
 */
final class LeaseTerm {
    private final long term;
    private final LeaseDeadlines deadlines = new LeaseDeadlines();
    private final Set<Long> endedWhileLoading = new HashSet<>();
    private boolean loaded;
    private CompletableFuture<Void> expiry = CompletableFuture.completedFuture(null);

    LeaseTerm(long term) {
        this.term = term;
    }

    long term() {
        return term;
    }

    synchronized int size() {
        return deadlines.size();
    }

    synchronized boolean isLoaded() {
        return loaded;
    }

    synchronized void granted(Store.Lease lease, long now) {
        deadlines.start(lease.id(), lease.timeToLive(), now);
    }

    synchronized void ended(long id) {
        deadlines.end(id);
        if (!loaded) {
            endedWhileLoading.add(id);
        }
    }

    /** Gives leases from before this term their full TTL, unless a newer event was seen for them. */
    synchronized void load(List<Store.Lease> leases, long now) {
        for (Store.Lease lease : leases) {
            if (!deadlines.has(lease.id()) && !endedWhileLoading.contains(lease.id())) {
                deadlines.start(lease.id(), lease.timeToLive(), now);
            }
        }
    }

    synchronized void loaded() {
        loaded = true;
        endedWhileLoading.clear();
    }

    /** Resets the lease's TTL. Does nothing if it does not exist. */
    synchronized Renewal renew(long id, long now) {
        if (deadlines.isExpiring(id)) {
            return new Renewal.Expiring(expiry);
        }
        return deadlines.renew(id, now).isPresent() ? new Renewal.Renewed() : new Renewal.Absent();
    }

    synchronized Optional<Duration> remaining(long id, long now) {
        return deadlines.remaining(id, now);
    }

    synchronized void delay(Duration by) {
        deadlines.delay(by);
    }

    /** The leases whose expiry should be proposed now; none while an earlier proposal is pending. */
    synchronized List<Long> takeDue(long now, int max) {
        if (!loaded || !expiry.isDone()) {
            return List.of();
        }
        List<Long> due = deadlines.takeDue(now, max);
        if (!due.isEmpty()) {
            expiry = new CompletableFuture<>();
        }
        return due;
    }

    /**
     * The proposal has an outcome. Expired leases were removed when it was applied; the others may be renewed until
     * they are proposed again.
     */
    void proposed(List<Long> ids) {
        settle(ids).complete(null);
    }

    private synchronized CompletableFuture<Void> settle(List<Long> ids) {
        deadlines.keep(ids);
        return expiry;
    }

    /** The outcome of a renewal. */
    sealed interface Renewal {
        record Renewed() implements Renewal {}

        record Absent() implements Renewal {}

        /** Its expiry is being replicated: after {@code outcome} it is known whether it was applied. */
        record Expiring(CompletableFuture<Void> outcome) implements Renewal {}
    }
}
