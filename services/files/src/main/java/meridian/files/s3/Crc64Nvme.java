package meridian.files.s3;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.stream.IntStream;
import java.util.zip.Checksum;

/** CRC-64/NVME, which the JDK lacks; slicing-by-8. */
final class Crc64Nvme implements Checksum {
    static final long POLYNOMIAL = 0x9a6c9329ac4bc9b5L;

    /** For each byte, followed by none to seven zeros. */
    private static final long[] TABLE = IntStream.range(0, Long.BYTES << 8)
            .mapToLong(i -> shifted(i & 0xff, Byte.SIZE * (1 + (i >> 8))))
            .toArray();

    private long crc = -1;

    private static long shifted(long value, int bits) {
        return bits == 0 ? value : shifted((value >>> 1) ^ (-(value & 1) & POLYNOMIAL), bits - 1);
    }

    @Override
    public void update(int one) {
        crc = TABLE[(int) (crc ^ one) & 0xff] ^ (crc >>> Byte.SIZE);
    }

    @Override
    public void update(byte[] bytes, int offset, int length) {
        ByteBuffer in = ByteBuffer.wrap(bytes, offset, length).order(ByteOrder.LITTLE_ENDIAN);
        while (in.remaining() >= Long.BYTES) {
            long word = crc ^ in.getLong();
            long next = 0;
            for (int i = 0; i < Long.BYTES; i++) {
                next ^= TABLE[((7 - i) << 8) | ((int) (word >>> (Byte.SIZE * i)) & 0xff)];
            }
            crc = next;
        }
        while (in.hasRemaining()) {
            update(in.get());
        }
    }

    @Override
    public long getValue() {
        return ~crc;
    }

    @Override
    public void reset() {
        crc = -1;
    }
}
