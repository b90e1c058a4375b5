package meridian.coordination;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.base.Outcome.Refusal;
import meridian.store.Reply;
import meridian.store.Transaction;

/**
 * A counting semaphore. A session may hold several permits, acquired together or separately. Strictly FIFO, however few
 * permits a later request needs; a permit is released when its session ends.
 *
 * <p>The number of permits is stored, and none is granted before it is set. When it decreases, holders keep their
 * permits, and waiters that need more than the total are refused.
 */
public final class Semaphore {
    private final QueuedResource resource;
    private final Keys keys;

    Semaphore(QueuedResource resource, Bytes name) {
        this.resource = resource;
        this.keys = Keys.of(name);
    }

    /**
     * The total and available permits.
     *
     * @param permits 0 if not set yet
     * @param available negative if more are held than the current total
     */
    public record Permits(int permits, int available) {}

    /**
     * Waits as long as the lease lives. Not applied, and invalid, if the count exceeds the total.
     *
     * @param attempt distinguishes the attempts of a session. A retry with the same number after an unknown outcome
     *     keeps its position. 0 is a new attempt, which cannot be retried
     */
    public Claim<Acquisition> acquire(long lease, int count, long attempt) {
        return resource.enter(keys, resource.request(keys, lease, mode(count), attempt, true));
    }

    /** Waits until the timeout. */
    public Claim<Acquisition> acquire(long lease, int count, long attempt, Duration timeout) {
        return resource.within(timeout, acquire(lease, count, attempt));
    }

    /** Does not wait. */
    public Claim<Acquisition> tryAcquire(long lease, int count, long attempt) {
        return resource.enterIfFree(keys, resource.request(keys, lease, mode(count), attempt, false));
    }

    private static AcquireMode.Permits mode(int count) {
        if (count < 1) {
            throw new IllegalArgumentException(count + " permits cannot be acquired: request at least 1");
        }
        return new AcquireMode.Permits(count);
    }

    /** Takes all available permits. Gives up if there are none, or after too many conflicts. */
    public CompletableFuture<Reply<Acquisition>> drain(long lease) {
        return drain(lease, 1);
    }

    private CompletableFuture<Reply<Acquisition>> drain(long lease, int attempt) {
        return QueueSnapshot.read(resource.store(), keys).thenCompose(outcome -> {
            if (!(outcome instanceof Reply.Done<QueueSnapshot>(QueueSnapshot found, Reply.Header _))) {
                return CompletableFuture.completedFuture(outcome.failure());
            }
            int free = found.quota().free();
            if (free == 0 || !resource.attempts().allows(attempt)) {
                return CompletableFuture.completedFuture(QueuedResource.givenUp());
            }
            return tryAcquire(lease, free, 0)
                    .outcome()
                    .thenCompose(
                            taken -> taken instanceof Reply.Done<Acquisition>(Acquisition.GivenUp(), Reply.Header _)
                                    ? drain(lease, attempt + 1)
                                    : CompletableFuture.completedFuture(taken));
        });
    }

    /** Returns whether it was still held. */
    public CompletableFuture<Reply<Boolean>> release(Hold permits) {
        return resource.release(permits, mode(Math.max(1, permits.permits())));
    }

    public CompletableFuture<Reply<Permits>> permits() {
        return QueueSnapshot.read(resource.store(), keys)
                .thenApply(outcome -> outcome.map(snapshot ->
                        new Permits(snapshot.quota().permits(), snapshot.quota().available())));
    }

    /** Sets the number of permits. Always returns true when applied. */
    public CompletableFuture<Reply<Boolean>> setPermits(int permits) {
        requirePositive(permits);
        return setPermits(permits, 1);
    }

    /**
     * Written together with the position of the last holder as just read, unless the number changed meanwhile. A
     * session that acquired permits concurrently also keeps them, but is not counted among the holders beyond the
     * total.
     */
    private CompletableFuture<Reply<Boolean>> setPermits(int permits, int attempt) {
        return QueueSnapshot.read(resource.store(), keys).thenCompose(outcome -> {
            if (!(outcome instanceof Reply.Done<QueueSnapshot>(QueueSnapshot found, Reply.Header _))) {
                return CompletableFuture.completedFuture(outcome.failure());
            }
            PermitQuota quota = found.quota();
            if (!resource.attempts().allows(attempt)) {
                return CompletableFuture.completedFuture(Reply.notApplied(
                        Refusal.OVERLOADED,
                        "too many conflicts setting the number: "
                                + resource.attempts().exceeded(attempt)));
            }
            return send(permits, quota.revision(), quota.heldThrough())
                    .thenCompose(reported ->
                            reported instanceof Reply.Done<Boolean>(Boolean done, Reply.Header _) && !done
                                    ? setPermits(permits, attempt + 1)
                                    : CompletableFuture.completedFuture(reported));
        });
    }

    /** Sets the number of permits unless it is already set; returns whether it did. */
    public CompletableFuture<Reply<Boolean>> setPermitsIfAbsent(int permits) {
        requirePositive(permits);
        return send(permits, 0, 0);
    }

    private CompletableFuture<Reply<Boolean>> send(int permits, long reportedAt, long heldThrough) {
        Bytes key = keys.permits();
        return TxnOps.perform(
                resource.store(),
                new Transaction(
                        List.of(TxnOps.isUnchanged(key, reportedAt)),
                        List.of(TxnOps.put(key, PermitQuota.value(permits, heldThrough), 0)),
                        List.of()));
    }

    private static void requirePositive(int permits) {
        if (permits < 1) {
            throw new IllegalArgumentException("a semaphore with " + permits + " permits is invalid: give at least 1");
        }
    }
}
