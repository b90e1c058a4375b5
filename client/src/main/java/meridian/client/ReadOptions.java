package meridian.client;

import java.time.Duration;

/**
 * Read options.
 *
 * @param revision the revision to read at; 0 for the current one
 * @param limit the maximum number of keys; 0 for all, which must fit into a message
 * @param keysOnly omit the values
 * @param mayBeOld a serializable read of the node's local state: works without a majority, but may miss the latest
 *     writes
 * @param maxAge the maximum staleness; zero for no such bound
 */
public record ReadOptions(long revision, int limit, boolean keysOnly, boolean mayBeOld, Duration maxAge) {
    /** A linearizable read of all keys with their values. */
    public static final ReadOptions DEFAULT = new ReadOptions(0, 0, false, false, Duration.ZERO);

    public ReadOptions {
        if (revision < 0 || limit < 0) {
            throw new IllegalArgumentException(
                    "revision is " + revision + ", limit is " + limit + ": neither may be less than 0");
        }
    }

    /** Returns options that read the state of this revision, which must not be compacted yet. */
    public ReadOptions at(long newRevision) {
        return new ReadOptions(newRevision, limit, keysOnly, mayBeOld, maxAge);
    }

    /** Returns options that read at most this many keys. */
    public ReadOptions limited(int newLimit) {
        return new ReadOptions(revision, newLimit, keysOnly, mayBeOld, maxAge);
    }

    /** Returns options that read keys without their values. */
    public ReadOptions withoutValues() {
        return new ReadOptions(revision, limit, true, mayBeOld, maxAge);
    }

    /** Returns options for a possibly stale read of the contacted node's local state. */
    public ReadOptions possiblyOld() {
        return new ReadOptions(revision, limit, keysOnly, true, maxAge);
    }

    /**
     * Bounded staleness: the node responds locally if its state is known to be no older than this, and otherwise
     * contacts the leader. Connect only to the nodes of your own region for it. {@link Listing#age} gives the
     * response's age.
     */
    public ReadOptions maxAge(Duration bound) {
        return new ReadOptions(revision, limit, keysOnly, mayBeOld, bound);
    }
}
