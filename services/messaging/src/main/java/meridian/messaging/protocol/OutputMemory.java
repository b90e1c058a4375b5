package meridian.messaging.protocol;

import java.util.ArrayDeque;
import java.util.Deque;
import meridian.messaging.route.Message;
import org.jspecify.annotations.Nullable;

/** The memory of all connections' unsent data. */
final class OutputMemory {
    static final int BUFFER_BYTES = 64 << 10;
    private static final int BUFFERS = 16;
    private static final int CHUNK_OVERHEAD = 48;

    private final long bytesMax;
    private final Deque<byte[]> buffers = new ArrayDeque<>();
    private int lent;
    private long bytes;
    private @Nullable Message lastShared;
    private Chunk lastChunk = new Chunk(new byte[0]);

    /** Queued bytes. They count once, however many connections have them. */
    final class Chunk {
        final byte[] content;
        private int users;

        Chunk(byte[] content) {
            this.content = content;
        }

        void retain() {
            bytes += CHUNK_OVERHEAD + (users++ == 0 ? content.length : 0);
        }

        void release() {
            bytes -= CHUNK_OVERHEAD + (--users == 0 ? content.length : 0);
        }
    }

    OutputMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** The same chunk for all receivers of a message. */
    @SuppressWarnings("ReferenceEquality") // Its buffer is reused, so an equal message may have had another content.
    Chunk share(Message message, int from) {
        if (message != lastShared || lastChunk.content.length != message.length() - from) {
            lastShared = message;
            lastChunk = new Chunk(message.copy(from, message.length()).array());
        }
        return lastChunk;
    }

    /** The first receivers of a batch get a large, reused buffer; with a wide fan-out the others get small ones. */
    byte[] allocate(int needed) {
        byte[] buffer;
        if (lent < BUFFERS || 2 * needed >= BUFFER_BYTES) {
            lent++;
            buffer = buffers.isEmpty() ? new byte[BUFFER_BYTES] : buffers.pop();
        } else {
            buffer = new byte[2 * needed];
        }
        bytes += buffer.length;
        return buffer;
    }

    void free(byte[] buffer) {
        bytes -= buffer.length;
        if (buffer.length == BUFFER_BYTES && --lent < BUFFERS) {
            buffers.push(buffer);
        }
    }

    void add(long change) {
        bytes += change;
    }

    boolean isExceeded() {
        return bytes > bytesMax;
    }
}
