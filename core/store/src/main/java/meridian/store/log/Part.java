package meridian.store.log;

import java.util.List;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.Comparison;
import meridian.store.Operation;
import meridian.store.Transaction;
import meridian.store.watch.KeyRanges;

/**
 * One group's share of a transaction. All parts have the same nested transactions and comparisons, so that these can be
 * identified by position, but only the steps on the group's own keys.
 *
 * @param laterReads ranges that are locked like reads, and read at the transaction's revision afterwards
 */
public record Part(Transaction transaction, List<KeyRange> laterReads) {
    /** The range of a comparison of other groups' keys. Clients cannot name it, and it never has a key. */
    public static final KeyRange ELSEWHERE = KeyRange.single(Bytes.EMPTY);

    /** Does nothing, but waits for the locks of writers in the range. */
    public static Part reading(KeyRange range) {
        return new Part(Transaction.EMPTY, List.of(range));
    }

    /** Covers all branches, since a participant does not know which will be taken. */
    public Footprint footprint() {
        KeyRanges reads = new KeyRanges();
        KeyRanges writes = new KeyRanges();
        laterReads.forEach(reads::add);
        for (Transaction each : transaction.tree()) {
            each.comparisons().stream()
                    .map(Comparison::range)
                    .filter(range -> !range.equals(ELSEWHERE))
                    .forEach(reads::add);
        }
        transaction.forEachStep(step -> {
            switch (step) {
                case Operation.Put put -> writes.add(KeyRange.single(put.key()));
                case Operation.Delete delete -> writes.add(delete.range());
                case Operation.Read read -> reads.add(read.query().range());
                case Operation.Nested _ -> {}
            }
        });
        return new Footprint(reads, writes);
    }

    public ByteWriter write(ByteWriter out) {
        TransactionCodec.write(out, transaction);
        return out.list(laterReads, range -> TransactionCodec.writeRange(out, range));
    }

    public static Part read(ByteReader in) {
        return new Part(TransactionCodec.read(in), in.list(() -> TransactionCodec.readRange(in)));
    }
}
