package meridian.coordination;

import meridian.store.KeyValue;
import meridian.store.Reply;
import meridian.store.StoreError;

/** A local waiter at a position in a queue. The queue calls exactly one of its last five methods, once. */
interface Waiter {
    Ticket ticket();

    AcquireMode mode();

    /** The latest request of this waiter, or of one that waited with it. */
    Position requested();

    /** Takes over from a leaving waiter on the same ticket, whose request may be newer. */
    void isPrimaryOf(Waiter other);

    /**
     * An attempt has written its key.
     *
     * @param isNew whether its session cannot have held the resource before, so that the key may be withdrawn
     */
    record Position(long revision, boolean isNew) {}

    /** False: it leaves unless it is its turn when its place is first seen. */
    boolean mayWait();

    /**
     * It is its turn, and its key and lease were seen to exist after that.
     *
     * @param order its index among those whose turn came together
     */
    void granted(KeyValue own, Reply.Header header, int order);

    /** Its key is gone, or now represents another request. */
    void lost();

    /** The queue cannot be followed. */
    void refused(StoreError error);

    /** Its request cannot be granted. */
    void refused(String why);

    /**
     * It left at its own request.
     *
     * @param mayHold whether it may hold, as far as is known
     * @param last whether no other local waiter has the same ticket and request
     */
    void left(boolean mayHold, boolean last);
}
