package meridian.cache.region;

import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Timestamp;
import meridian.cache.data.Keyspace;

/**
 * All of a key's state but its fields.
 *
 * @param whole the last time that the key was replaced or removed; fields from before do not count. Its value is a string, or what is {@link #PACKED}
 * @param last the last write of any value or field; its tag is the {@link RegisterLayout} that the key had then
 * @param expiry its tag is when the key ends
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

    /** A key that has ended was removed at that time: the same in each region, whenever it is noticed there. */
    KeyHeader at(long now) {
        if (end() == Keyspace.NEVER || end() > now) {
            return this;
        }
        return merge(tombstone(
                new WriteTimestamp(Math.max(Timestamp.of(end(), 0).bits(), expiry.stamp().time() + 1), 0)));
    }

    /** What is left of a field behind the last replacement. */
    Register surviving(Register field) {
        Register left = field.merge(Register.empty(whole.stamp(), 0));
        return field.stamp().isBefore(whole.stamp()) ? new Register(WriteTimestamp.ZERO, null, 0, left.increments()) : left;
    }

    ByteWriter write(ByteWriter out) {
        return expiry.write(last.write(whole.write(out)));
    }

    static KeyHeader read(ByteReader in) {
        return new KeyHeader(Register.read(in), Register.read(in), Register.read(in));
    }
}
