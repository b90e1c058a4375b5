package meridian.client.internal;

import java.util.Optional;
import meridian.client.SessionLostException;
import org.jspecify.annotations.Nullable;

/** How threads of this client come to hold what goes by a name. */
public interface AcquireStrategy {
    Calls calls();

    /** What the thread holds already. Throws {@link SessionLostException} if it lost it and does not know yet. */
    Optional<ReentrantHold> heldBy(Thread thread);

    /**
     * Waits for it. Empty if its turn did not come in time; then nothing stays in the queue.
     *
     * @param owner the thread that may take it again, none if nobody may
     */
    Optional<ReentrantHold> enter(@Nullable Thread owner, Deadline deadline) throws InterruptedException;

    /** Takes it if it can be had at once. */
    Optional<ReentrantHold> enterNow(@Nullable Thread owner);
}
