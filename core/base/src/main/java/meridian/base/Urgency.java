package meridian.base;

/** How soon a write must be sent. */
public enum Urgency {
    AT_ONCE,
    /**
     * It has no effect until others write, as with a place in a long queue. So it may wait briefly to share a batch
     * with their writes at almost no cost.
     */
    WITH_OTHERS
}
