package meridian.files.chunk;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import meridian.base.ByteReader;

/**
 * Wire and on-disk format of a chunk: a header (id, length, a CRC32C per 64 KiB, a header CRC32C), then the data. The
 * node that receives the upload creates it, so the checksums are end-to-end.
 */
final class ChunkRecord {
    static final int BLOCK_BYTES = 64 << 10;
    private static final int LENGTH_AT = ChunkId.KEY_BYTES;
    private static final int BLOCKS_AT = LENGTH_AT + Integer.BYTES;
    private static final int CHECKSUM_AT = BLOCKS_AT + Integer.BYTES * (ChunkId.CHUNK_BYTES / BLOCK_BYTES);
    static final int HEAD_BYTES = CHECKSUM_AT + Integer.BYTES;

    private ChunkRecord() {}

    /** @param record the data, preceded by space for the header */
    static byte[] seal(ChunkId id, byte[] record) {
        ByteBuffer head = ByteBuffer.wrap(record).put(id.key().array()).putInt(record.length - HEAD_BYTES);
        for (int at = HEAD_BYTES; at < record.length; at += BLOCK_BYTES) {
            head.putInt(crc(record, at, BLOCK_BYTES));
        }
        head.putInt(CHECKSUM_AT, crc(record, 0, CHECKSUM_AT));
        return record;
    }

    static byte[] of(ChunkId id, byte[] bytes) {
        return seal(
                id,
                ByteBuffer.allocate(HEAD_BYTES + bytes.length)
                        .put(HEAD_BYTES, bytes)
                        .array());
    }

    static ChunkId id(byte[] head) {
        return ChunkId.read(new ByteReader(head));
    }

    static int length(byte[] head) {
        return ByteBuffer.wrap(head).getInt(LENGTH_AT);
    }

    static boolean isHead(byte[] head) {
        return head.length >= HEAD_BYTES
                && length(head) > 0
                && length(head) <= ChunkId.CHUNK_BYTES
                && ByteBuffer.wrap(head).getInt(CHECKSUM_AT) == crc(head, 0, CHECKSUM_AT);
    }

    /** How many bytes can be skipped without missing a header. */
    static int nextHead(byte[] bytes) {
        int at = 0;
        while (at + HEAD_BYTES < bytes.length && !isHead(Arrays.copyOfRange(bytes, at, at + HEAD_BYTES))) {
            at++;
        }
        return at;
    }

    /** Whether the remaining bytes of the buffer match the checksums of the blocks from {@code block}. */
    static boolean matches(byte[] head, int block, ByteBuffer bytes) {
        ByteBuffer checksums = ByteBuffer.wrap(head).position(BLOCKS_AT + Integer.BYTES * block);
        for (int at = bytes.position(); at < bytes.limit(); at += BLOCK_BYTES) {
            CRC32C crc = new CRC32C();
            crc.update(bytes.slice(at, Math.min(BLOCK_BYTES, bytes.limit() - at)));
            if (checksums.getInt() != (int) crc.getValue()) {
                return false;
            }
        }
        return true;
    }

    private static int crc(byte[] bytes, int from, int lengthMax) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, Math.min(lengthMax, bytes.length - from));
        return (int) crc.getValue();
    }
}
