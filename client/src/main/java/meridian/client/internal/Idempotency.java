package meridian.client.internal;

/** A request's idempotency, which determines when it may be retried. */
public enum Idempotency {
    /** Changes nothing: always safe to retry. */
    READ,
    /** Has an effect each time it arrives: retried only if it was certainly not applied. */
    WRITE,
    /**
     * Idempotent, since it names what it creates or deletes (a lease ID, a session's queue entry, a key and its create
     * revision): always safe to retry.
     */
    REPEATABLE
}
