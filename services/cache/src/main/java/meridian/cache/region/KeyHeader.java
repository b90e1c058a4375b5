package meridian.cache.region;

import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Timestamp;
import meridian.cache.data.Keyspace;

/**
 * A key's state without its fields.
 *
 * @param whole the last replacement or removal of the key; older fields do not count. Its value is a string, or {@link
 *     #PACKED}
 * @param last the last write of any value or field; its tag is the key's {@link RegisterLayout} then
 * @param expiry its tag is the key's expiry
 */
record KeyHeader(Register whole, Register last, Register expiry) {
    static final KeyHeader UNWRITTEN = new KeyHeader(Register.UNWRITTEN, Register.UNWRITTEN, Register.UNWRITTEN);

    /** The tag of a list or a stream. */
    static final long PACKED = 1;

    static KeyHeader tombstone(WriteTimestamp stamp) {
        Register nothing = Register.empty(stamp, 0);
        return new KeyHeader(nothing, nothing, nothing);
    }

    KeyHeader merge(KeyHeader other) {
        return new KeyHeader(whole.merge(other.whole), last.merge(other.last), expiry.merge(other.expiry));
    }

    RegisterLayout shape() {
        return RegisterLayout.of(last.tag());
    }

    long end() {
        return expiry.tag();
    }

    /** No part of the key is newer. */
    Timestamp newest() {
        return new Timestamp(Math.max(last.stamp().time(), expiry.stamp().time()));
    }

    /** An expired key counts as removed at its expiry, which is the same in every region. */
    KeyHeader at(long now) {
        if (end() == Keyspace.NEVER || end() > now) {
            return this;
        }
        return merge(tombstone(new WriteTimestamp(
                Math.max(Timestamp.of(end(), 0).bits(), expiry.stamp().time() + 1), 0)));
    }

    /** What remains of a field after the last replacement. */
    Register surviving(Register field) {
        Register left = field.merge(Register.empty(whole.stamp(), 0));
        return field.stamp().isBefore(whole.stamp())
                ? new Register(WriteTimestamp.ZERO, null, 0, left.increments())
                : left;
    }

    ByteWriter write(ByteWriter out) {
        return expiry.write(last.write(whole.write(out)));
    }

    static KeyHeader read(ByteReader in) {
        return new KeyHeader(Register.read(in), Register.read(in), Register.read(in));
    }
}
