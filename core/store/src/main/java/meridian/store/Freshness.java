package meridian.store;

/**
 * When a replica may serve a read without a read barrier.
 *
 * @param sinceNanos it has passed a barrier that began after this time, on this node's ticker
 * @param revision and its revision is at least this
 */
public record Freshness(long sinceNanos, long revision) {
    public static final Freshness ANY = new Freshness(Long.MIN_VALUE, 0);
    public static final Freshness LINEARIZABLE = new Freshness(Long.MAX_VALUE, 0);

    /** Converts between tickers. The time that a message takes only makes the condition stricter. */
    public Freshness shift(long nanos) {
        return sinceNanos == ANY.sinceNanos || sinceNanos == LINEARIZABLE.sinceNanos
                ? this
                : new Freshness(sinceNanos + nanos, revision);
    }

    public Freshness atLeast(long other) {
        return other > revision ? new Freshness(sinceNanos, other) : this;
    }
}
