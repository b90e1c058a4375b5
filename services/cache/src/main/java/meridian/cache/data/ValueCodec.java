package meridian.cache.data;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;

/** Serializes and deserializes values. */
public final class ValueCodec {
    private static final int ROOM = 64;

    private ValueCodec() {}

    public static byte[] write(Keyspace keys, long address) {
        Collection collection = keys.collection(address);
        ByteWriter out = new ByteWriter(ROOM);
        if (collection == null) {
            return out.u8(Type.STRING.number()).raw(keys.text(address).copy()).toArray();
        }
        out.u8(collection.type().number()).varint(collection.size());
        switch (collection) {
            case ByteList list -> {
                for (int i = 0; i < list.size(); i++) {
                    out.bytes(list.get(i));
                }
            }
            case ByteSet set -> set.forEach(out::bytes);
            case ByteHash hash ->
                hash.forEach((field, value) -> out.bytes(field).bytes(value).varint(hash.end(field)));
            case SortedSet set ->
                set.forEach((member, score) -> out.bytes(member).u64(Double.doubleToLongBits(score)));
            case Stream stream -> write(stream, out);
        }
        return out.toArray();
    }

    /** The same value with its members in order. Otherwise their order differs between processes. */
    public static byte[] sorted(byte[] packed) {
        ByteReader in = new ByteReader(packed);
        Type type = Type.of(in.u8()).orElseThrow();
        if (type != Type.SET && type != Type.HASH && type != Type.ZSET) {
            return packed;
        }
        List<byte[]> members = in.list(() -> {
            int start = in.position();
            in.byteArray();
            if (type == Type.HASH) {
                in.byteArray();
                in.varint();
            } else if (type == Type.ZSET) {
                in.u64();
            }
            return Arrays.copyOfRange(packed, start, in.position());
        });
        ByteWriter out = new ByteWriter(packed.length).u8(type.number());
        return out.list(members.stream().sorted(Arrays::compare).toList(), out::raw)
                .toArray();
    }

    private static void write(StreamId id, ByteWriter out) {
        out.u64(id.millis()).u64(id.number());
    }

    private static void write(Stream stream, ByteWriter out) {
        stream.entries().forEach((id, fields) -> {
            write(id, out);
            out.varint(fields.size());
            fields.forEach(out::bytes);
        });
        write(stream.last(), out);
        write(stream.maxDeleted(), out);
        out.varint(stream.added()).varint(stream.groups().size());
        stream.groups().forEach((name, group) -> {
            out.text(name);
            write(group.last(), out);
            out.u64(group.read()).varint(group.consumers().size());
            group.consumers().values().forEach(consumer -> {
                out.text(consumer.name())
                        .u64(consumer.seen())
                        .u64(consumer.active())
                        .varint(consumer.pending().size());
                consumer.pending().forEach((id, delivery) -> {
                    write(id, out);
                    out.u64(delivery.time()).varint(delivery.count());
                });
            });
        });
    }

    /**
     * Decodes a value into the target.
     *
     * @throws ByteReader.Malformed if it is invalid
     */
    public static void read(byte[] packed, Target target) {
        ByteReader in = new ByteReader(packed);
        Type type = Type.of(in.u8()).orElseThrow(() -> new ByteReader.Malformed("there is no such type"));
        if (type == Type.STRING) {
            target.text(Arrays.copyOfRange(packed, in.position(), packed.length));
            return;
        }
        int size = in.count();
        Collection collection = collection(type, size, in);
        if (in.hasMore()) {
            throw new ByteReader.Malformed("there is more than one value");
        }
        target.collection(collection);
    }

    /** Receives the decoded value. */
    public interface Target {
        void text(byte[] text);

        void collection(Collection collection);
    }

    private static Collection collection(Type type, int size, ByteReader in) {
        return switch (type) {
            case LIST -> {
                ByteList list = new ByteList();
                for (int i = 0; i < size; i++) {
                    list.addLast(in.byteArray());
                }
                yield list;
            }
            case SET -> {
                ByteSet set = new ByteSet();
                for (int i = 0; i < size; i++) {
                    set.add(in.byteArray());
                }
                yield set;
            }
            case HASH -> {
                ByteHash hash = new ByteHash();
                for (int i = 0; i < size; i++) {
                    byte[] field = in.byteArray();
                    hash.put(field, in.byteArray());
                    hash.setEnd(field, in.varint());
                }
                yield hash;
            }
            case ZSET -> {
                SortedSet set = new SortedSet();
                for (int i = 0; i < size; i++) {
                    set.put(in.byteArray(), Double.longBitsToDouble(in.u64()));
                }
                yield set;
            }
            case STREAM -> stream(size, in);
            case STRING -> throw new IllegalArgumentException("a string is no collection");
        };
    }

    private static StreamId id(ByteReader in) {
        return new StreamId(in.u64(), in.u64());
    }

    private static Stream stream(int size, ByteReader in) {
        Stream stream = new Stream();
        for (int i = 0; i < size; i++) {
            StreamId id = id(in);
            List<byte[]> fields = new ArrayList<>();
            for (int left = in.count(); left > 0; left--) {
                fields.add(in.byteArray());
            }
            stream.add(id, fields);
        }
        StreamId last = id(in);
        StreamId maxDeleted = id(in);
        stream.set(last, in.varint(), maxDeleted);
        for (int groups = in.count(); groups > 0; groups--) {
            String name = in.text();
            StreamGroup group = new StreamGroup(id(in), in.u64());
            for (int consumers = in.count(); consumers > 0; consumers--) {
                StreamGroup.Consumer consumer = group.consumer(in.text(), in.u64());
                consumer.gotAt(in.u64());
                for (int pending = in.count(); pending > 0; pending--) {
                    group.deliver(id(in), consumer, in.u64(), in.varint());
                }
            }
            stream.addGroup(name, group);
        }
        return stream;
    }
}
