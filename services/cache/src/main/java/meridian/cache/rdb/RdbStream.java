package meridian.cache.rdb;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import meridian.cache.data.Stream;
import meridian.cache.data.StreamGroup;
import meridian.cache.data.StreamId;

/**
 * Reads a stream with its consumer groups.
 *
 * @param version of the encoding: 1 in Redis 5, 2 in 7.0, 3 in 7.2, 4 in 8.6, and 5 in 8.8. The state of idempotent producers is skipped
 */
record RdbStream(RdbInput in, int version) {
    private static final int DELETED = 1;
    private static final int SAME_FIELDS = 2;

    private record Pending(long time, long count) {}

    Stream read() {
        Stream stream = new Stream();
        in.each(() -> readNode(stream, ByteBuffer.wrap(in.string()), PackedList.LISTPACK.read(in)));
        long size = in.length();
        StreamId last = id();
        RdbInput.require(size == stream.size() && last.compareTo(stream.last()) >= 0, "a stream is inconsistent");
        stream.set(last, size, StreamId.MIN);
        if (version >= 2) {
            StreamId _ = id();
            StreamId maxDeleted = id();
            stream.set(last, Math.max(size, in.length()), maxDeleted);
        }
        in.each(() -> stream.addGroup(name(), readGroup()));
        return stream;
    }

    private StreamId id() {
        return new StreamId(in.length(), in.length());
    }

    private String name() {
        return new String(in.string(), StandardCharsets.UTF_8);
    }

    /** Entries are stored as differences from the node's id and field names. */
    private void readNode(Stream stream, ByteBuffer base, Iterator<byte[]> items) {
        LongSupplier number = () -> RdbInput.number(items.next());
        long entries = number.getAsLong() + number.getAsLong();
        List<byte[]> names = new ArrayList<>();
        LongStream.range(0, number.getAsLong()).forEach(_ -> names.add(items.next()));
        for (; entries > 0; entries--) {
            // The end of the previous entry.
            items.next();
            long flags = number.getAsLong();
            StreamId id =
                    new StreamId(base.getLong(0) + number.getAsLong(), base.getLong(Long.BYTES) + number.getAsLong());
            List<byte[]> fields = new ArrayList<>();
            if ((flags & SAME_FIELDS) != 0) {
                names.forEach(name -> Collections.addAll(fields, in.counted(name), items.next()));
            } else {
                LongStream.range(0, number.getAsLong())
                        .forEach(_ -> Collections.addAll(fields, items.next(), items.next()));
            }
            if ((flags & DELETED) == 0) {
                RdbInput.require(id.compareTo(stream.last()) > 0, "a stream's entries are out of order");
                stream.add(id, fields);
            }
        }
    }

    private StreamGroup readGroup() {
        StreamGroup group = new StreamGroup(id(), version >= 2 ? in.length() : StreamGroup.UNKNOWN);
        Map<StreamId, Pending> pending = new TreeMap<>();
        in.each(() -> pending.put(in.rawId(), new Pending(in.littleEndian(), Math.max(0, in.length()))));
        in.each(() -> {
            StreamGroup.Consumer consumer = group.consumer(name(), in.littleEndian());
            consumer.gotAt(version >= 3 ? in.littleEndian() : consumer.seen());
            in.each(() -> deliver(group, consumer, pending));
        });
        if (version >= 5) {
            // Entries that XNACK has released, for any consumer to claim.
            in.each(() -> deliver(group, group.consumer("", 0), pending));
        }
        return group;
    }

    private void deliver(StreamGroup group, StreamGroup.Consumer consumer, Map<StreamId, Pending> pending) {
        StreamId id = in.rawId();
        Pending entry = Optional.ofNullable(pending.remove(id)).orElseThrow();
        group.deliver(id, consumer, entry.time, entry.count);
    }
}
