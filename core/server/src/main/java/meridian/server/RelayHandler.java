package meridian.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.timeout.IdleStateEvent;

/** One end of a relayed connection: forwards its input to the other end, with back-pressure. */
public final class RelayHandler extends ChannelInboundHandlerAdapter {
    private final Channel other;
    private long passed;
    private boolean inputEnded;
    private boolean broken;

    public RelayHandler(Channel other) {
        this.other = other;
    }

    public long passed() {
        return passed;
    }

    /** Whether it failed before the other end closed. */
    public boolean hasBroken() {
        return broken;
    }

    public void pass(ByteBuf bytes) {
        passed += bytes.readableBytes();
        other.write(bytes, other.voidPromise());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        pass((ByteBuf) message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        other.flush();
    }

    /** This end's pending writes come from the other end. */
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        other.config().setAutoRead(context.channel().isWritable());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        switch (event) {
            case ChannelInputShutdownEvent _ -> inputEnded();
            case IdleStateEvent _ -> context.close();
            default -> context.fireUserEventTriggered(event);
        }
    }

    /** This end is half-closed, and may still read. */
    public void inputEnded() {
        inputEnded = true;
        other.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> {
            DuplexChannel listener = (DuplexChannel) other;
            if (listener.isInputShutdown()) {
                listener.close();
            } else {
                listener.shutdownOutput();
            }
        });
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        other.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        broken = !inputEnded && other.isActive();
        context.close();
    }
}
