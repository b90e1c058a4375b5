package meridian.coordination;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.store.Reply;

/**
 * A lock that one session holds at a time, or several that share it, with a {@link Fence} for each holding. A session is
 * a lease, which its owner keeps alive; when it ends, so does whatever it holds or waits for.
 *
 * <p>All stand in one queue: who shares waits for those before it who do not, so nobody waits for ever.
 *
 * <p>Who may have lost the lock without knowing it, because it was paused or cut off, is kept from harm by the fence
 * alone: write with the condition {@link Hold#stillHeld}, or hand the fence to whoever has to refuse older ones.
 *
 * <p>A session that asks for what it holds gets it again, with the same fence; letting go once is enough. A session that
 * holds the lock for itself and asks to share it gets that, too, at once: it has both until it lets go of one, and when
 * it lets go of the exclusive side, nobody comes in between. The other way round it is refused.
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

    /** Waits no longer than that. */
    public Claim<Acquisition> acquire(long lease, Duration timeout) {
        return resource.within(timeout, acquire(lease));
    }

    /** Does not stand in the queue: gets the lock, or has given up. */
    public CompletableFuture<Reply<Acquisition>> tryAcquire(long lease) {
        return resource.enterIfEmpty(keys, lease);
    }

    /** Waits as long as the lease lives, for those before it who do not share. */
    public Claim<Acquisition> acquireShared(long lease) {
        return resource.enter(keys, QueuedResource.request(keys, lease, SHARED, true));
    }

    /** Waits no longer than that. */
    public Claim<Acquisition> acquireShared(long lease, Duration timeout) {
        return resource.within(timeout, acquireShared(lease));
    }

    /** Does not wait. */
    public Claim<Acquisition> tryAcquireShared(long lease) {
        return resource.enterIfFree(keys, QueuedResource.request(keys, lease, SHARED, false));
    }

    /** Lets go of both sides, if the session has both. Says whether one was still held. */
    public CompletableFuture<Reply<Boolean>> releaseAll(Hold hold) {
        return resource.release(hold, new AcquireMode.Leading(Bytes.EMPTY));
    }

    /** Says whether it was still held. */
    public CompletableFuture<Reply<Boolean>> release(Hold hold) {
        return resource.release(hold, hold.shared() ? SHARED : EXCLUSIVE);
    }
}
