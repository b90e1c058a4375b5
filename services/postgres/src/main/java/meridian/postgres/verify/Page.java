package meridian.postgres.verify;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** A page of a table or an index, in the format of PostgreSQL's {@code bufpage.h}. */
record Page(ByteBuffer bytes) {
    static final int BYTES = 8192;

    private static final int CHECKSUM = 8;
    private static final int LOWER = 12;
    private static final int HEADER_BYTES = 24;
    private static final ByteBuffer ZEROS = ByteBuffer.allocate(BYTES);
    private static final long UNLOGGED_LSN_MAX = 1;
    private static final int FNV_PRIME = 16_777_619;

    /** The checksum consists of 32 hashes, which begin with these values. */
    private static final int[] SEEDS = {
        0x5B1F36E9, 0xB8525960, 0x02AB50AA, 0x1DE66D2A, 0x79FF467A, 0x9BB9F8A3, 0x217E7CD2, 0x83E13D2C,
        0xF8D4474F, 0xE39EB970, 0x42C6AE16, 0x993216FA, 0x7B093B5D, 0x98DAFF3C, 0xF718902A, 0x0B1C9CDB,
        0xE58F764B, 0x187636BC, 0x5D7B3BB1, 0xE73DE7DE, 0x92BEC979, 0xCCA6C0B2, 0x304A0979, 0x85AA43D4,
        0x783125BB, 0x6CA8EAA2, 0xE407EAC6, 0x4B5CFC3E, 0x9FBF8C76, 0x15CA20BE, 0xF2CA9FD3, 0x959BD756
    };

    /** Returns the whole pages in a part of a file. */
    static List<Page> split(byte[] content) {
        return IntStream.range(0, content.length / BYTES)
                .mapToObj(i -> new Page(
                        ByteBuffer.wrap(content).slice(i * BYTES, BYTES).order(ByteOrder.nativeOrder())))
                .toList();
    }

    /** A file is extended with zeros, which PostgreSQL reads as an empty page. */
    boolean isZero() {
        return bytes.equals(ZEROS);
    }

    /** Returns whether it has had content since this LSN or longer. The pages of an index that is being built may not be logged yet. */
    boolean hasContentSince(long lsn) {
        long changed = ((long) bytes.getInt(0) << Integer.SIZE) | Integer.toUnsignedLong(bytes.getInt(Integer.BYTES));
        return bytes.getChar(LOWER) > HEADER_BYTES && changed > UNLOGGED_LSN_MAX && changed <= lsn;
    }

    /** @param block the page's number within its relation */
    boolean hasValidChecksum(long block) {
        int[] words = new int[BYTES / Integer.BYTES + 2 * SEEDS.length];
        bytes.asIntBuffer().get(words, 0, BYTES / Integer.BYTES);
        // The checksum's own field counts as zero.
        words[CHECKSUM / Integer.BYTES] &= bytes.order().equals(ByteOrder.LITTLE_ENDIAN) ? 0xFFFF0000 : 0xFFFF;
        int[] sums = SEEDS.clone();
        for (int row = 0; row < words.length; row += sums.length) {
            for (int i = 0; i < sums.length; i++) {
                int mixed = sums[i] ^ words[row + i];
                sums[i] = (mixed * FNV_PRIME) ^ (mixed >>> 17);
            }
        }
        int folded = Arrays.stream(sums).reduce((int) block, (one, other) -> one ^ other);
        return Integer.remainderUnsigned(folded, 65_535) + 1 == bytes.getChar(CHECKSUM);
    }
}
