package meridian.cache.persistence;

import meridian.base.ByteReader;
import meridian.base.ByteWriter;

/**
 * Identifies a batch, as term and index do in Raft: copies at the same position have the same data.
 *
 * @param epoch of the primary that wrote it
 */
public record Position(long epoch, long index) {
    /** Of a copy without data. */
    public static final Position NONE = new Position(0, 0);

    boolean isAfter(Position other) {
        return epoch == other.epoch ? index > other.index : epoch > other.epoch;
    }

    ByteWriter write(ByteWriter out) {
        return out.varint(epoch).varint(index);
    }

    static Position read(ByteReader in) {
        return new Position(in.varint(), in.varint());
    }
}
