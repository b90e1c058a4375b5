package meridian.coordination;

import meridian.base.Bytes;
import meridian.store.Comparison;

/**
 * A held lock or permits, or a won election.
 *
 * @param key the holder's key; the hold lasts while it exists with this create revision
 * @param lease the key's lease
 * @param shared whether it is the shared side of the lock
 * @param permits the number of permits; 0 for a lock or an election
 */
public record Hold(Bytes key, long lease, Fence fence, boolean shared, int permits) {
    public Hold(Bytes key, long lease, Fence fence) {
        this(key, lease, fence, false, 0);
    }

    /** The condition that protects a write: true as long as it is held, and never again afterwards. */
    public Comparison stillHeld() {
        return Ticket.of(this).isThere();
    }
}
