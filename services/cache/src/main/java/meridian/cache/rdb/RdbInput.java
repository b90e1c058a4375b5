package meridian.cache.rdb;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import meridian.base.ByteReader;
import meridian.cache.data.StreamId;

/** The lengths and strings of Redis' RDB format. A small input can stand for a huge value, so it counts what is decoded. */
final class RdbInput {
    /** A constant, so that a primary and its replicas agree. */
    private static final long DECODED_BYTES_MAX = 96 << 20;

    private static final int ELEMENT_BYTES = 48;
    private static final int LZF_LITERALS_MAX = 32;
    private static final int LZF_LONG_MATCH = 7;

    private final ByteBuffer in;
    private long decoded;

    RdbInput(ByteBuffer in) {
        this.in = in;
    }

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new ByteReader.Malformed(otherwise);
        }
    }

    static byte[] take(ByteBuffer from, long length) {
        require(length >= 0 && length <= from.remaining(), "it is truncated");
        byte[] bytes = new byte[(int) length];
        from.get(bytes);
        return bytes;
    }

    /** Signed, and little-endian. */
    static long integer(ByteBuffer from, int bytes) {
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            value = (value >>> Byte.SIZE) | ((long) from.get() << (Long.SIZE - Byte.SIZE));
        }
        return value >> (Long.SIZE - bytes * Byte.SIZE);
    }

    static byte[] digits(long number) {
        return Long.toString(number).getBytes(StandardCharsets.US_ASCII);
    }

    static long number(byte[] digits) {
        return Long.parseLong(new String(digits, StandardCharsets.US_ASCII));
    }

    /** For each element of the value. */
    byte[] counted(byte[] element) {
        count(ELEMENT_BYTES + (long) element.length);
        return element;
    }

    private void count(long bytes) {
        require(bytes >= 0 && bytes <= DECODED_BYTES_MAX - decoded, "the value takes more than 96 MiB");
        decoded += bytes;
    }

    int u8() {
        return Byte.toUnsignedInt(in.get());
    }

    long littleEndian() {
        return integer(in, Long.BYTES);
    }

    StreamId rawId() {
        count(ELEMENT_BYTES);
        return new StreamId(in.getLong(), in.getLong());
    }

    long length() {
        return length(u8());
    }

    private long length(int first) {
        require(first <= 0x81, "a length is invalid");
        return switch (first >> 6) {
            case 0 -> first;
            case 1 -> ((first & 0x3f) << Byte.SIZE) | u8();
            default -> first == 0x80 ? Integer.toUnsignedLong(in.getInt()) : in.getLong();
        };
    }

    /** Reads a count, and then so many items. */
    void each(Runnable item) {
        for (long left = length(); left > 0; left--) {
            item.run();
        }
    }

    byte[] string() {
        int first = u8();
        return switch (first) {
            case 0xc0, 0xc1, 0xc2 -> counted(digits(integer(in, 1 << (first & 3))));
            case 0xc3 -> decompress(length(), length());
            default -> counted(take(in, length(first)));
        };
    }

    /** LZF: runs of literals, and references to earlier output. */
    private byte[] decompress(long compressedLength, long length) {
        ByteBuffer from = ByteBuffer.wrap(take(in, compressedLength));
        count(length);
        count(ELEMENT_BYTES);
        byte[] bytes = new byte[(int) length];
        ByteBuffer out = ByteBuffer.wrap(bytes);
        while (from.hasRemaining()) {
            int control = Byte.toUnsignedInt(from.get());
            if (control < LZF_LITERALS_MAX) {
                out.put(take(from, control + 1L));
            } else {
                int match = 2 + (control >> 5) + (control >> 5 == LZF_LONG_MATCH ? Byte.toUnsignedInt(from.get()) : 0);
                int distance = 1 + ((control & 0x1f) << Byte.SIZE) + Byte.toUnsignedInt(from.get());
                for (int i = 0; i < match; i++) {
                    out.put(bytes[out.position() - distance]);
                }
            }
        }
        require(!out.hasRemaining(), "a compressed string is too short");
        return bytes;
    }
}
