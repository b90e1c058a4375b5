package meridian.edge.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/**
 * Sends a WebSocket's client a close frame if its connection ends without one from the origin, for example in a release.
 * A frame cannot be put into another, so it follows the lengths of the frames that the client gets (RFC 6455, 5.2).
 */
final class WebSocketCloser extends ChannelOutboundHandlerAdapter {
    /** A close frame with the status 1001, "going away". */
    private static final byte[] GOING_AWAY = {(byte) 0x88, 2, 0x03, (byte) 0xE9};

    private static final int OPCODE_BITS = 0x0F;
    private static final int OPCODE_CLOSE = 8;
    private static final int LENGTH_BITS = 0x7F;
    private static final int LENGTH_IN_SHORT = 126;
    private static final int LENGTH_IN_LONG = 127;

    private enum Part {
        OPCODE,
        LENGTH,
        EXTENDED_LENGTH,
        PAYLOAD,
        CLOSED
    }

    private Part next = Part.OPCODE;
    private int lengthBytesLeft;
    private long payloadLeft;

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) {
            ByteBuf unread = bytes.duplicate();
            while (unread.isReadable() && next != Part.CLOSED) {
                next = read(unread);
            }
        }
        context.write(message, promise);
    }

    /** Reads at least one byte, and returns the part of a frame that follows. */
    private Part read(ByteBuf bytes) {
        return switch (next) {
            case OPCODE -> (bytes.readByte() & OPCODE_BITS) == OPCODE_CLOSE ? Part.CLOSED : Part.LENGTH;
            case LENGTH -> {
                int length = bytes.readByte() & LENGTH_BITS;
                if (length >= LENGTH_IN_SHORT) {
                    lengthBytesLeft = length == LENGTH_IN_LONG ? Long.BYTES : Short.BYTES;
                    yield Part.EXTENDED_LENGTH;
                }
                payloadLeft = length;
                yield restOfPayload();
            }
            case EXTENDED_LENGTH -> {
                payloadLeft = payloadLeft << Byte.SIZE | bytes.readUnsignedByte();
                lengthBytesLeft--;
                yield lengthBytesLeft > 0 ? Part.EXTENDED_LENGTH : restOfPayload();
            }
            case PAYLOAD -> {
                int skipped = (int) Math.min(payloadLeft, bytes.readableBytes());
                bytes.skipBytes(skipped);
                payloadLeft -= skipped;
                yield restOfPayload();
            }
            case CLOSED -> Part.CLOSED;
        };
    }

    private Part restOfPayload() {
        if (payloadLeft < 0) {
            // The origin does not speak the protocol.
            return Part.CLOSED;
        }
        return payloadLeft == 0 ? Part.OPCODE : Part.PAYLOAD;
    }

    /** It does not wait for the frame to be sent, since a client that does not read would keep its connection. */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (next == Part.OPCODE && context.channel().isActive()) {
            context.writeAndFlush(Unpooled.wrappedBuffer(GOING_AWAY));
        }
        next = Part.CLOSED;
        context.close(promise);
    }
}
