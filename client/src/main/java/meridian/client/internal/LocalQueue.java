package meridian.client.internal;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Local queue of this client's threads that want the same name through the same session. A session is in the cluster's
 * queue only once, so they must queue locally first.
 */
final class LocalQueue {
    private final Semaphore free = new Semaphore(1, true);

    /** Lost holds whose threads have not noticed or released them yet. */
    private final Set<ReentrantHold> lost = new HashSet<>();

    private @Nullable ReentrantHold holding;

    /** The thread's existing hold. Throws if it was lost. */
    synchronized Optional<ReentrantHold> heldBy(Thread thread) {
        for (ReentrantHold gone : lost) {
            if (gone.isOwnedBy(thread)) {
                throw gone.loss();
            }
        }
        return Optional.ofNullable(holding).filter(it -> it.isOwnedBy(thread));
    }

    /** False on timeout. */
    boolean await(Deadline deadline) throws InterruptedException {
        return free.tryAcquire(Math.max(0, deadline.remainingNanos()), TimeUnit.NANOSECONDS);
    }

    boolean takeNow() {
        return free.tryAcquire();
    }

    int waiting() {
        return free.getQueueLength();
    }

    synchronized void taken(ReentrantHold by) {
        holding = by;
    }

    /** The former holder must no longer find it, although its release may still be in flight. */
    synchronized void givenBack() {
        holding = null;
    }

    /** Passes the turn to the next thread. */
    synchronized void pass() {
        holding = null;
        free.release();
    }

    synchronized void passLost(ReentrantHold gone) {
        lost.add(gone);
        pass();
    }

    synchronized void noticed(ReentrantHold gone) {
        lost.remove(gone);
    }
}
