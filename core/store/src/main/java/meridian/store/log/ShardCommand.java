package meridian.store.log;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import meridian.store.Store;

/**
 * The commands of shards and of two-phase commit. An unsharded space is only ever the anchor, and so holds no locks.
 *
 * <p>A request's {@code age} is the time of its first attempt: the smaller one has priority. {@code after} is a revision that the
 * write's own must exceed.
 *
 * @param <T> the result
 */
public sealed interface ShardCommand<T> {
    ResultCodec.Of<T> result();

    /** A command whose result is the group's revision. */
    sealed interface Simple extends ShardCommand<Long> {
        @Override
        default ResultCodec.Of<Long> result() {
            return ResultCodec.NUMBER;
        }
    }

    /** A transaction within one group. */
    record Execute(long age, long after, Part part) implements ShardCommand<Store.TransactionResult> {
        @Override
        public ResultCodec.Of<Store.TransactionResult> result() {
            return ResultCodec.TRANSACTION;
        }
    }

    /** Locks a participant's keys. The commit's revision must exceed that of the reply. */
    record Prepare(TransactionId id, long age, Part part) implements ShardCommand<Vote> {
        @Override
        public ResultCodec.Of<Vote> result() {
            return ShardCodec.VOTE;
        }
    }

    /** The commit point: the anchor executes its part and records the decision. */
    record Decide(TransactionId id, long age, long after, Part part, Vote others, List<Integer> participants)
            implements ShardCommand<Decided> {
        @Override
        public ResultCodec.Of<Decided> result() {
            return ShardCodec.DECIDED;
        }
    }

    /**
     * Unlocks a participant's keys. The result is empty unless this command has executed the part.
     *
     * @param commit empty to abort
     */
    record Resolve(TransactionId id, Optional<Commit> commit)
            implements ShardCommand<Optional<Store.TransactionResult>> {
        @Override
        public ResultCodec.Of<Optional<Store.TransactionResult>> result() {
            return ResultCodec.TRANSACTION.optional();
        }
    }

    /** Returns the anchor's decision. If there is none, there never will be. */
    record Recover(TransactionId id) implements ShardCommand<Optional<Commit>> {
        @Override
        public ResultCodec.Of<Optional<Commit>> result() {
            return ShardCodec.COMMIT.optional();
        }
    }

    /** Deletes a decision that all participants have resolved. */
    record Forget(TransactionId id) implements Simple {}

    record DropClaim(long age) implements Simple {}

    /** Raises the revision without a write. */
    record Tick(long revision) implements Simple {}

    /** Ends all changes of the shard, so that its children can start from its state. */
    record Seal() implements Simple {}

    /** @param succeeded the transactions whose comparisons hold, by position in {@link Transaction#tree} */
    record Commit(long revision, BitSet succeeded) {}

    record Decided(Commit commit, Store.TransactionResult result) {}
}
