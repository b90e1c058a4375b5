package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/** What has come and was not read yet. */
final class InputBuffer {
    private ByteBuf bytes = Unpooled.EMPTY_BUFFER;

    ByteBuf bytes() {
        return bytes;
    }

    void add(ByteBuf more) {
        if (!bytes.isReadable()) {
            bytes.release();
            bytes = more;
            return;
        }
        if (bytes.maxWritableBytes() < more.readableBytes() || bytes.refCnt() > 1 || bytes.isReadOnly()) {
            ByteBuf whole =
                    Unpooled.buffer(Math.max(bytes.readableBytes() * 2, bytes.readableBytes() + more.readableBytes()));
            whole.writeBytes(bytes);
            bytes.release();
            bytes = whole;
        } else {
            bytes.discardSomeReadBytes();
        }
        bytes.writeBytes(more);
        more.release();
    }

    /** When all was read that can be for now: gives back what is not needed, and the direct memory that the whole node shares. */
    void trim() {
        if (!bytes.isReadable()) {
            release();
        } else if (bytes.isDirect()) {
            ByteBuf rest = Unpooled.buffer(bytes.readableBytes()).writeBytes(bytes);
            bytes.release();
            bytes = rest;
        }
    }

    long heldBytes() {
        return bytes.capacity();
    }

    void release() {
        bytes.release();
        bytes = Unpooled.EMPTY_BUFFER;
    }
}
