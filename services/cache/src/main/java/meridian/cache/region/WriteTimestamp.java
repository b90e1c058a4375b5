package meridian.cache.region;

import meridian.base.ByteReader;
import meridian.base.ByteWriter;

/**
 * A write's timestamp, totally ordered across regions.
 *
 * @param time by the hybrid clock
 * @param writer chosen at random whenever a node becomes a shard's primary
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
