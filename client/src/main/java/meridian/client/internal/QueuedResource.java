package meridian.client.internal;

import java.util.concurrent.CompletableFuture;
import meridian.client.MeridianException;
import meridian.client.Session;

/** Defines how a session acquires and releases a named resource. */
public interface QueuedResource {
    /**
     * Waits for its turn. Throws {@link MeridianException} on timeout.
     *
     * @param deadline the response may arrive after it
     */
    Ticket enter(Session session, Deadline deadline) throws InterruptedException;

    /** Returns whether no other session holds it or waits for it. */
    boolean isFree(Session session);

    /** Removes any queue entry of the session, after it gave up waiting. */
    CompletableFuture<?> leave(Session session);

    /** Releases the resource. The result is true if it was held until now. */
    PendingCall<?, ?, Boolean> release(Ticket ticket);
}
