package meridian.cache.rdb;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Redis' compact encodings of a sequence of strings and integers. Each is stored as one string. */
enum PackedList {
    INTSET(8),
    /** Before Redis 7. */
    ZIPLIST(10),
    LISTPACK(6);

    private final int headerBytes;

    PackedList(int headerBytes) {
        this.headerBytes = headerBytes;
    }

    Iterator<byte[]> read(RdbInput input) {
        ByteBuffer in = ByteBuffer.wrap(input.string()).position(headerBytes);
        List<byte[]> elements = new ArrayList<>();
        // The other two end with a marker.
        while (in.remaining() > (this == INTSET ? 0 : 1)) {
            elements.add(input.counted(
                    switch (this) {
                        case INTSET -> integer(in, Math.clamp(in.get(0), Short.BYTES, Long.BYTES));
                        case ZIPLIST -> ofZiplist(in);
                        case LISTPACK -> ofListpack(in);
                    }));
        }
        return elements.iterator();
    }

    private static byte[] integer(ByteBuffer in, int bytes) {
        return RdbInput.digits(RdbInput.integer(in, bytes));
    }

    private static int u8(ByteBuffer in) {
        return Byte.toUnsignedInt(in.get());
    }

    /** An entry begins with the length of the one before it. */
    private static byte[] ofZiplist(ByteBuffer in) {
        if (u8(in) == 0xfe) {
            in.getInt();
        }
        int first = u8(in);
        return switch (first >> 4) {
            case 0, 1, 2, 3 -> RdbInput.take(in, first);
            case 4, 5, 6, 7 -> RdbInput.take(in, ((first & 0x3f) << Byte.SIZE) | u8(in));
            case 0xc, 0xd, 0xe -> integer(in, 2 << ((first >> 4) - 0xc));
            case 0xf ->
                switch (first) {
                    case 0xf0 -> integer(in, 3);
                    case 0xfe -> integer(in, 1);
                    default -> RdbInput.digits(first - 0xf1L);
                };
            default -> RdbInput.take(in, in.getInt());
        };
    }

    /** An entry ends with its own length, in seven bits per byte. All but the first of those bytes have the high bit. */
    private static byte[] ofListpack(ByteBuffer in) {
        int start = in.position();
        int first = u8(in);
        byte[] element = switch (first >> 4) {
            case 8, 9, 0xa, 0xb -> RdbInput.take(in, first & 0x3f);
            case 0xc, 0xd -> RdbInput.digits(((first << Byte.SIZE) | u8(in)) << 19 >> 19);
            case 0xe -> RdbInput.take(in, ((first & 0xf) << Byte.SIZE) | u8(in));
            case 0xf ->
                first == 0xf0
                        ? RdbInput.take(in, RdbInput.integer(in, Integer.BYTES))
                        : integer(in, first >= 0xf4 ? Long.BYTES : first - 0xef);
            default -> RdbInput.digits(first);
        };
        int length = in.position() - start;
        long stored = 0;
        while (stored < length) {
            stored = (stored << 7) | (in.get() & 0x7f);
        }
        RdbInput.require(stored == length, "a listpack is damaged");
        return element;
    }
}
