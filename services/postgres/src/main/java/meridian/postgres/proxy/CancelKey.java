package meridian.postgres.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.function.Consumer;

/** Finds the cancellation key in a server's first messages. A request to cancel has only that key, and may reach any node. */
final class CancelKey extends ChannelOutboundHandlerAdapter {
    private static final int HEAD_BYTES = 1 + Integer.BYTES;
    private static final int SEARCH_BYTES_MAX = 16 << 10;

    private final ByteBuf seen = Unpooled.buffer();
    private final Consumer<byte[]> found;

    CancelKey(Consumer<byte[]> found) {
        this.found = found;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        boolean done = seen.writeBytes(((ByteBuf) message).duplicate()).writerIndex() > SEARCH_BYTES_MAX;
        while (seen.readableBytes() >= HEAD_BYTES && seen.readableBytes() > seen.getInt(seen.readerIndex() + 1)) {
            byte type = seen.readByte();
            ByteBuf body = seen.readSlice(seen.readInt() - Integer.BYTES);
            if (type == 'K') {
                found.accept(ByteBufUtil.getBytes(body));
                done = true;
            }
        }
        if (done) {
            context.pipeline().remove(this);
        }
        context.write(message, promise);
    }
}
