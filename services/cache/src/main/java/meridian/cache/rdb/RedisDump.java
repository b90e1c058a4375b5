package meridian.cache.rdb;

import java.nio.BufferOverflowException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import meridian.base.ByteReader;
import meridian.cache.data.ByteHash;
import meridian.cache.data.ByteList;
import meridian.cache.data.ByteSet;
import meridian.cache.data.Collection;
import meridian.cache.data.SortedSet;
import meridian.cache.data.Stream;
import meridian.cache.data.ValueCodec;

/** A payload of DUMP: the value's type and its RDB encoding, the RDB version, and a CRC-64. */
public final class RedisDump {
    private static final int TRAILER_BYTES = Short.BYTES + Long.BYTES;

    /** Valkey's own versions begin here, and its type numbers differ from 22 on. */
    private static final int VALKEY_VERSION = 80;

    private static final int PLAIN_NODE = 1;

    /** Jones' polynomial, reflected. */
    private static final long[] CRC_TABLE = LongStream.range(0, 256)
            .map(value -> LongStream.iterate(value, crc -> (crc >>> 1) ^ (-(crc & 1) & 0x95ac9329ac4bc9b5L))
                    .skip(Byte.SIZE)
                    .findFirst()
                    .orElseThrow())
            .toArray();

    private final RdbInput in;

    private RedisDump(RdbInput in) {
        this.in = in;
    }

    public static boolean hasValidChecksum(byte[] dump) {
        return dump.length > TRAILER_BYTES
                && checksum(dump)
                        == RdbInput.integer(ByteBuffer.wrap(dump).position(dump.length - Long.BYTES), Long.BYTES);
    }

    private static long checksum(byte[] dump) {
        long crc = 0;
        for (int i = 0; i < dump.length - Long.BYTES; i++) {
            crc = CRC_TABLE[(int) (crc ^ dump[i]) & 0xff] ^ (crc >>> Byte.SIZE);
        }
        return crc;
    }

    /** @throws ByteReader.Malformed if it is invalid, too large, or of an unsupported type */
    public static void read(byte[] dump, ValueCodec.Target target) {
        int length = dump.length - TRAILER_BYTES;
        RdbInput in = new RdbInput(ByteBuffer.wrap(dump, 0, length));
        try {
            int type = in.u8();
            if (type == 0) {
                target.text(in.string());
                return;
            }
            RdbInput.require(dump[length] >= VALKEY_VERSION ? type <= 22 : type != 22, "its type is not supported");
            Collection value = new RedisDump(in).collection(type);
            RdbInput.require(value.size() > 0 || value instanceof Stream, "it is empty");
            target.collection(value);
        } catch (BufferUnderflowException
                | BufferOverflowException
                | IndexOutOfBoundsException
                | IllegalArgumentException
                | NoSuchElementException _) {
            throw new ByteReader.Malformed("it is damaged");
        }
    }

    private Collection collection(int type) {
        return switch (type) {
            case 14 -> list(() -> PackedList.ZIPLIST.read(in));
            case 18 ->
                list(() -> in.length() == PLAIN_NODE ? List.of(in.string()).iterator() : PackedList.LISTPACK.read(in));
            case 2 -> counted(new ByteSet(), set -> set.add(in.string()));
            case 11, 20 ->
                packed(
                        new ByteSet(),
                        type == 11 ? PackedList.INTSET : PackedList.LISTPACK,
                        (set, items) -> set.add(items.next()));
            case 5 ->
                counted(
                        new SortedSet(),
                        set -> set.put(in.string(), score(Double.longBitsToDouble(in.littleEndian()))));
            case 12, 17 ->
                packed(
                        new SortedSet(),
                        type == 12 ? PackedList.ZIPLIST : PackedList.LISTPACK,
                        (set, items) -> set.put(
                                items.next(),
                                score(Double.parseDouble(new String(items.next(), StandardCharsets.US_ASCII)
                                        .replace("inf", "Infinity")))));
            case 15, 19, 21, 26, 27 ->
                new RdbStream(in, List.of(15, 19, 21, 26, 27).indexOf(type) + 1).read();
            default -> hash(type);
        };
    }

    /** Those from 22 on have fields that expire. */
    private ByteHash hash(int type) {
        long earliest = type == 24 || type == 25 ? in.littleEndian() : 0;
        return switch (type) {
            case 4 -> counted(new ByteHash(), hash -> hash.put(in.string(), in.string()));
            case 13, 16 ->
                packed(
                        new ByteHash(),
                        type == 13 ? PackedList.ZIPLIST : PackedList.LISTPACK,
                        (hash, items) -> hash.put(items.next(), items.next()));
            case 22 -> counted(new ByteHash(), hash -> put(hash, in.string(), in.string(), in.littleEndian()));
            case 24 ->
                counted(new ByteHash(), hash -> {
                    long offset = in.length();
                    put(hash, in.string(), in.string(), offset == 0 ? ByteHash.NEVER : earliest + offset - 1);
                });
            case 25 ->
                packed(
                        new ByteHash(),
                        PackedList.LISTPACK,
                        (hash, items) -> put(hash, items.next(), items.next(), RdbInput.number(items.next())));
            default -> throw new ByteReader.Malformed("its type is not supported");
        };
    }

    private static void put(ByteHash hash, byte[] field, byte[] value, long end) {
        hash.put(field, value);
        hash.setEnd(field, Math.max(ByteHash.NEVER, end));
    }

    private static double score(double value) {
        RdbInput.require(!Double.isNaN(value), "a score is not a number");
        return value;
    }

    private ByteList list(Supplier<Iterator<byte[]>> node) {
        return counted(new ByteList(), list -> node.get().forEachRemaining(list::addLast));
    }

    private <C> C counted(C collection, Consumer<C> add) {
        in.each(() -> add.accept(collection));
        return collection;
    }

    private <C> C packed(C collection, PackedList encoding, BiConsumer<C, Iterator<byte[]>> add) {
        for (Iterator<byte[]> items = encoding.read(in); items.hasNext(); ) {
            add.accept(collection, items);
        }
        return collection;
    }
}
