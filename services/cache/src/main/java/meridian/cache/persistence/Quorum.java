package meridian.cache.persistence;

import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * A shard's row in the store.
 *
 * @param epoch increases with each election
 * @param voters a majority of them has each committed write; none for a new shard
 */
record Quorum(long epoch, Set<String> voters) {
    static final Quorum NEW = new Quorum(0, Set.of());

    /** The highest index that a majority has reached. */
    static long reached(Set<String> voters, ToLongFunction<String> index) {
        return voters.isEmpty() ? 0 : voters.stream().mapToLong(index).sorted().toArray()[(voters.size() - 1) / 2];
    }

    /** So many voters include one of every majority. */
    int votesNeeded() {
        return (voters.size() + 1) / 2;
    }
}
