package meridian.coordination;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.store.Reply;

/**
 * A read-write lock with a {@link Fence} for each acquisition. A session is a lease that its owner keeps alive; when it
 * expires, all its holds and waits end.
 *
 * <p>All requests share one FIFO queue: a reader waits for the writers ahead of it, so no request starves.
 *
 * <p>Only the fence protects against a holder that has lost the lock unknowingly, because it was paused or partitioned:
 * write with the condition {@link Hold#stillHeld}, or pass the fence to the resource that must reject older ones.
 *
 * <p>A session that requests what it holds gets it again, with the same fence; one release is enough. An exclusive
 * holder also gets the shared side immediately: it has both until it releases one, and releasing the exclusive side is
 * an atomic downgrade. An upgrade is refused.
 */
public final class FencedLock {
    private static final AcquireMode EXCLUSIVE = new AcquireMode.Exclusive();
    private static final AcquireMode SHARED = new AcquireMode.Shared();

    private final QueuedResource resource;
    private final Keys keys;

    FencedLock(QueuedResource resource, Bytes name) {
        this.resource = resource;
        this.keys = Keys.of(name);
    }

    /** Waits as long as the lease lives. First come, first served. */
    public Claim<Acquisition> acquire(long lease) {
        return resource.enter(keys, QueuedResource.request(keys, lease, EXCLUSIVE, true));
    }

    /** Waits until the timeout. */
    public Claim<Acquisition> acquire(long lease, Duration timeout) {
        return resource.within(timeout, acquire(lease));
    }

    /** Does not queue: gets the lock, or gives up. */
    public CompletableFuture<Reply<Acquisition>> tryAcquire(long lease) {
        return resource.enterIfEmpty(keys, lease);
    }

    /** Waits for the exclusive requests ahead of it, as long as the lease lives. */
    public Claim<Acquisition> acquireShared(long lease) {
        return resource.enter(keys, QueuedResource.request(keys, lease, SHARED, true));
    }

    /** Waits until the timeout. */
    public Claim<Acquisition> acquireShared(long lease, Duration timeout) {
        return resource.within(timeout, acquireShared(lease));
    }

    /** Does not wait. */
    public Claim<Acquisition> tryAcquireShared(long lease) {
        return resource.enterIfFree(keys, QueuedResource.request(keys, lease, SHARED, false));
    }

    /** Releases both sides, if the session has both. Returns whether one was still held. */
    public CompletableFuture<Reply<Boolean>> releaseAll(Hold hold) {
        return resource.release(hold, new AcquireMode.Leading(Bytes.EMPTY));
    }

    /** Returns whether it was still held. */
    public CompletableFuture<Reply<Boolean>> release(Hold hold) {
        return resource.release(hold, hold.shared() ? SHARED : EXCLUSIVE);
    }
}
