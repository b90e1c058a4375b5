package meridian.messaging.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DecoderException;

/**
 * Carries a byte stream in WebSocket frames. Netty's decoder buffers each frame whole, and NATS clients put all that they
 * have pending into one; this one passes the content on as it arrives.
 */
final class WebSocketFrames extends ChannelDuplexHandler {
    private static final int FINAL = 0x80;
    private static final int MASKED = 0x80;
    private static final int BINARY = 2;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int PONG = 10;
    private static final int SHORT_MAX = 125;
    private static final int HEADER_MAX = 14;

    /** The header of the current frame, followed by its content if it is a control frame. */
    private final ByteBuf head =
            Unpooled.wrappedBuffer(new byte[HEADER_MAX + SHORT_MAX]).clear();

    private long position;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            while (in.isReadable() && context.channel().isActive()) {
                if (!hasHeader()) {
                    head.writeByte(in.readByte());
                }
                if (hasHeader()) {
                    readContent(context, in);
                }
            }
        } finally {
            in.release();
        }
    }

    private boolean hasHeader() {
        return head.writerIndex() >= 2 && head.writerIndex() >= maskAt() + Integer.BYTES;
    }

    private int maskAt() {
        int size = head.getByte(1) & 0x7f;
        return 2 + (size <= SHORT_MAX ? 0 : size == SHORT_MAX + 1 ? Short.BYTES : Long.BYTES);
    }

    private void readContent(ChannelHandlerContext context, ByteBuf in) {
        int mask = maskAt();
        int opcode = head.getByte(0) & 0x7f;
        long length = mask == 2
                ? head.getByte(1) & 0x7f
                : mask == 2 + Short.BYTES ? head.getUnsignedShort(2) : head.getLong(2);
        boolean control = opcode >= CLOSE && opcode <= PONG && length <= SHORT_MAX;
        if ((head.getByte(1) & MASKED) == 0 || length < 0 || (opcode > BINARY && !control)) {
            throw new DecoderException("invalid WebSocket frame");
        }
        byte[] part = new byte[(int) Math.min(in.readableBytes(), length - position)];
        in.readBytes(part);
        for (int i = 0; i < part.length; i++) {
            part[i] ^= head.array()[mask + (int) (position++ & 3)];
        }
        if (control) {
            head.writeBytes(part);
        } else {
            context.fireChannelRead(Unpooled.wrappedBuffer(part));
        }
        if (position == length) {
            if ((opcode == PING || opcode == CLOSE) && context.channel().isWritable()) {
                context.writeAndFlush(
                        frame(opcode == PING ? PONG : CLOSE, head.copy(mask + Integer.BYTES, (int) length)));
            }
            if (opcode == CLOSE) {
                context.close();
            }
            head.clear();
            position = 0;
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        context.write(frame(BINARY, (ByteBuf) message), promise);
    }

    private static ByteBuf frame(int opcode, ByteBuf content) {
        ByteBuf header = Unpooled.buffer(HEADER_MAX).writeByte(FINAL | opcode);
        int length = content.readableBytes();
        if (length <= SHORT_MAX) {
            header.writeByte(length);
        } else if (length <= 0xffff) {
            header.writeByte(SHORT_MAX + 1).writeShort(length);
        } else {
            header.writeByte(SHORT_MAX + 2).writeLong(length);
        }
        return Unpooled.wrappedBuffer(header, content);
    }
}
