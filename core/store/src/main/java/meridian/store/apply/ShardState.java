package meridian.store.apply;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import meridian.base.KeyRange;
import meridian.store.log.Footprint;
import meridian.store.log.Part;
import meridian.store.log.ShardCommand;
import meridian.store.log.TransactionId;

/**
 * A group's key range and its unfinished transactions with other groups. Immutable.
 *
 * @param range empty for an unsharded space
 * @param fence no transaction up to this time is decided any more. It replaces records of aborted transactions
 * @param claims by age
 */
public record ShardState(
        Optional<KeyRange> range,
        boolean sealed,
        long fence,
        SortedMap<TransactionId, Lock> locks,
        SortedMap<Long, Claim> claims,
        SortedMap<TransactionId, Decision> decisions) {
    /**
     * @param revision the shard's when it was prepared
     * @param reservedBytes the memory that the lock and its execution need
     */
    public record Lock(long age, long revision, long reservedBytes, Part part, Footprint keys) {}

    /**
     * Left by a request that waits for a lock, so that younger transactions cannot starve it.
     *
     * @param renewed changes with each attempt
     */
    public record Claim(long renewed, Footprint keys) {}

    public record Decision(ShardCommand.Commit commit, List<Integer> participants) {}

    /** The closed timestamp: nothing will be written to these keys at or below it. */
    public long closed(KeyRange keys, long revision) {
        long closed = revision;
        for (Lock lock : locks.values()) {
            if (lock.revision < closed && lock.keys.writes().overlaps(keys)) {
                closed = lock.revision;
            }
        }
        return closed;
    }

    /** Whether a transaction that may have been acknowledged has yet to write keys of the part. */
    public boolean blocks(Part part) {
        if (locks.isEmpty()) {
            return false;
        }
        Footprint keys = part.footprint();
        return locks.values().stream().anyMatch(lock -> lock.keys.conflicts(keys));
    }
}
