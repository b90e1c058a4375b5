package meridian.store.log;

import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.store.Comparison;
import meridian.store.StoreError;
import meridian.store.Transaction;

/**
 * What participants have found in their parts of a transaction. Never modified.
 *
 * @param found the comparisons whose range has a key, by position in {@link Transaction#tree}
 * @param failed the comparisons that a key does not satisfy
 * @param refusals the errors of the branches that must not be taken, by {@link #branch}
 * @param responseBytes an upper bound for the results
 */
public record Vote(BitSet found, BitSet failed, SortedMap<Integer, StoreError> refusals, long responseBytes) {
    public static int branch(int transaction, boolean succeeded) {
        return 2 * transaction + (succeeded ? 0 : 1);
    }

    public static Vote combine(Collection<Vote> votes) {
        Vote all = new Vote(
                new BitSet(),
                new BitSet(),
                new TreeMap<>(),
                votes.stream().mapToLong(Vote::responseBytes).sum());
        for (Vote vote : votes) {
            all.found.or(vote.found);
            all.failed.or(vote.failed);
            all.refusals.putAll(vote.refusals);
        }
        return all;
    }

    /** For the combination of all votes: the transactions of the tree whose comparisons hold. */
    public BitSet succeeded(List<Transaction> tree) {
        BitSet succeeded = new BitSet();
        int position = 0;
        for (int i = 0; i < tree.size(); i++) {
            boolean holds = true;
            for (Comparison comparison : tree.get(i).comparisons()) {
                holds &= found.get(position) ? !failed.get(position) : comparison.holdsForNothing();
                position++;
            }
            succeeded.set(i, holds);
        }
        return succeeded;
    }

    ByteWriter write(ByteWriter out) {
        return out.bytes(found.toByteArray())
                .bytes(failed.toByteArray())
                .varint(responseBytes)
                .list(refusals.entrySet(), each -> StoreErrorCodec.write(out.varint(each.getKey()), each.getValue()));
    }

    static Vote read(ByteReader in) {
        Vote vote =
                new Vote(BitSet.valueOf(in.byteArray()), BitSet.valueOf(in.byteArray()), new TreeMap<>(), in.varint());
        for (int left = in.count(); left > 0; left--) {
            vote.refusals.put(in.number(), StoreErrorCodec.read(in));
        }
        return vote;
    }
}
