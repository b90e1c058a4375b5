package meridian.postgres.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import meridian.postgres.server.Messages;

/** Removes the server's request for a password from what a client receives. The node has answered it in advance. */
final class PasswordRequestFilter extends ChannelOutboundHandlerAdapter {
    private static final int HEAD_BYTES = 1 + Integer.BYTES;
    private static final int HELD_BYTES_MAX = 16 << 10;

    private final ByteBuf held = Unpooled.buffer();

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        held.writeBytes((ByteBuf) message);
        ReferenceCountUtil.release(message);
        ByteBuf request = Unpooled.wrappedBuffer(Messages.passwordRequest());
        // A message that negotiates the protocol's version may precede the request.
        long start = held.isReadable(HEAD_BYTES) && held.getByte(0) == 'v' ? 1 + held.getUnsignedInt(1) : 0;
        long end = start + request.readableBytes();
        if (held.readableBytes() < end && end <= HELD_BYTES_MAX) {
            promise.setSuccess();
            return;
        }
        context.pipeline().remove(this);
        boolean isFound = end <= held.readableBytes()
                && held.slice((int) start, request.readableBytes()).equals(request);
        context.write(
                isFound
                        ? Unpooled.copiedBuffer(
                                held.slice(0, (int) start), held.slice((int) end, held.readableBytes() - (int) end))
                        : held,
                promise);
    }
}
