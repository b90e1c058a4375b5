package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

/** Buffer for input that has not been parsed yet. It is backed by an array, which is faster to parse and holds no direct memory. */
final class InputBuffer {
    private ByteBuf bytes = Unpooled.EMPTY_BUFFER;

    ByteBuf bytes() {
        return bytes;
    }

    void add(ByteBuf more) {
        if (!bytes.isReadable()) {
            bytes.release();
            bytes = more.hasArray() ? more.retain() : Unpooled.wrappedBuffer(ByteBufUtil.getBytes(more));
            more.release();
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

    /** After parsing: releases the buffer if nothing is left. */
    void trim() {
        if (!bytes.isReadable()) {
            release();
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
