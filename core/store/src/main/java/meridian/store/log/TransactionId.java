package meridian.store.log;

import java.util.Comparator;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;

/**
 * One attempt of a transaction across groups.
 *
 * @param time compared with the anchor's fence
 * @param anchor the group that decides
 */
public record TransactionId(long nonce, long time, int anchor) implements Comparable<TransactionId> {
    private static final Comparator<TransactionId> ORDER = Comparator.comparingLong(TransactionId::time)
            .thenComparingLong(TransactionId::nonce)
            .thenComparingInt(TransactionId::anchor);

    @Override
    public int compareTo(TransactionId other) {
        return ORDER.compare(this, other);
    }

    public ByteWriter write(ByteWriter out) {
        return out.u64(nonce).varint(time).varint(anchor);
    }

    public static TransactionId read(ByteReader in) {
        return new TransactionId(in.u64(), in.varint(), in.number());
    }
}
