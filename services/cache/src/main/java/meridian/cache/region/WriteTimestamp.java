package meridian.cache.region;

import meridian.base.ByteReader;
import meridian.base.ByteWriter;

/**
 * When something was written, in an order that all regions agree on.
 *
 * @param time by the hybrid clock
 * @param writer drawn anew whenever a node becomes the owner of a shard
 */
record WriteTimestamp(long time, long writer) implements Comparable<WriteTimestamp> {
    static final WriteTimestamp ZERO = new WriteTimestamp(0, 0);

    @Override
    public int compareTo(WriteTimestamp other) {
        return time != other.time ? Long.compare(time, other.time) : Long.compare(writer, other.writer);
    }

    boolean isBefore(WriteTimestamp other) {
        return compareTo(other) < 0;
    }

    void write(ByteWriter out) {
        out.varint(time).varint(writer);
    }

    static WriteTimestamp read(ByteReader in) {
        return new WriteTimestamp(in.varint(), in.varint());
    }
}
