package meridian.server.streaming;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.Iterator;

/** Copies pooled buffers to the heap and releases them, for code that does not count references. */
public final class Buffers {
    private Buffers() {}

    public static byte[] toArray(ByteBuf buffer) {
        try {
            return ByteBufUtil.getBytes(buffer);
        } finally {
            buffer.release();
        }
    }

    /** Each buffer is taken when its array is. */
    public static Iterator<byte[]> toArrays(Iterator<ByteBuf> buffers) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return buffers.hasNext();
            }

            @Override
            public byte[] next() {
                return toArray(buffers.next());
            }
        };
    }
}
