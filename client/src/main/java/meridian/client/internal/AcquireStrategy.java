package meridian.client.internal;

import java.util.Optional;
import meridian.client.SessionLostException;
import org.jspecify.annotations.Nullable;

/** Defines how this client's threads acquire a named resource. */
public interface AcquireStrategy {
    Calls calls();

    /**
     * Returns the thread's existing hold. Throws {@link SessionLostException} if it was lost and the thread does not
     * know yet.
     */
    Optional<ReentrantHold> heldBy(Thread thread);

    /**
     * Waits for it. Empty on timeout; nothing then stays in the queue.
     *
     * @param owner the thread that may reenter it; null if it is not reentrant
     */
    Optional<ReentrantHold> enter(@Nullable Thread owner, Deadline deadline) throws InterruptedException;

    /** Acquires it if it is available immediately. */
    Optional<ReentrantHold> enterNow(@Nullable Thread owner);
}
