package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/** Buffer for input that has not been parsed yet. */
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

    /** After parsing: releases unused space, and the node's shared direct memory. */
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
