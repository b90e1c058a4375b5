package meridian.deploy.build;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import meridian.base.Bytes;
import meridian.base.Hashes;

/**
 * Cuts a stream into chunks where its content says so, as rsync and restic do. After a change the same cuts follow, so two
 * versions of a build share most of their chunks. An <em>index</em> has the fingerprint and the length of each chunk.
 */
final class Chunks extends OutputStream {
    static final int BYTES_MIN = 16 << 10;

    private static final int BYTES_MAX = 256 << 10;

    /** A cut follows where so many bits of the rolling hash are zero: on average after 64 KiB. */
    private static final int ZERO_BITS = 16;

    private static final int ENTRY_BYTES = Long.BYTES + Integer.BYTES;

    private static final long[] GEAR = IntStream.range(0, 256)
            .mapToLong(each -> fingerprint(new byte[] {(byte) each}))
            .toArray();

    private final Consumer<byte[]> consumer;
    private final ByteArrayOutputStream chunk = new ByteArrayOutputStream();
    private long rolling;

    Chunks(Consumer<byte[]> consumer) {
        this.consumer = consumer;
    }

    /** Returns a stream that appends the index of its content to another. */
    static Chunks indexingTo(ByteArrayOutputStream index) {
        return new Chunks(chunk -> index.writeBytes(ByteBuffer.allocate(ENTRY_BYTES)
                .putLong(fingerprint(chunk))
                .putInt(chunk.length)
                .array()));
    }

    /** Returns where the chunks of an index begin, by their fingerprints. */
    static Map<Long, Long> offsetsIn(Bytes index) {
        Map<Long, Long> offsets = new HashMap<>();
        ByteBuffer entries = ByteBuffer.wrap(index.array());
        for (long offset = 0; entries.remaining() >= ENTRY_BYTES; offset += entries.getInt()) {
            offsets.put(entries.getLong(), offset);
        }
        return offsets;
    }

    /** It may be this short, since the node verifies the hash of the whole build. */
    static long fingerprint(byte[] chunk) {
        return ByteBuffer.wrap(Hashes.sha256().digest(chunk)).getLong();
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        int start = offset;
        int size = chunk.size();
        for (int i = offset; i < offset + length; i++) {
            rolling = (rolling << 1) + GEAR[Byte.toUnsignedInt(bytes[i])];
            size++;
            if (size == BYTES_MAX || (size >= BYTES_MIN && Long.numberOfLeadingZeros(rolling) >= ZERO_BITS)) {
                chunk.write(bytes, start, size - chunk.size());
                cut();
                start = i + 1;
                size = 0;
            }
        }
        chunk.write(bytes, start, size - chunk.size());
    }

    private void cut() {
        consumer.accept(chunk.toByteArray());
        chunk.reset();
    }

    /** Passes the last chunk on. */
    @Override
    public void close() {
        if (chunk.size() > 0) {
            cut();
        }
    }
}
