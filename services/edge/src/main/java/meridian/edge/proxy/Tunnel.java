package meridian.edge.proxy;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.util.ReferenceCountUtil;
import java.util.List;
import meridian.edge.http.RequestDecoder;
import meridian.edge.http.ResponseDecoder;
import meridian.edge.http.ResponseEncoder;
import meridian.server.Tasks;

/** Tunnel between two upgraded connections, with back-pressure in both directions. */
final class Tunnel extends ChannelInboundHandlerAdapter {
    private final Channel other;
    private final Runnable alive;
    private final Runnable over;

    private Tunnel(Channel other, Runnable alive, Runnable over) {
        this.other = other;
        this.alive = alive;
        this.over = over;
    }

    /**
     * @param alive called whenever data passes
     * @param over called once for each end when it closes
     */
    static void open(Channel client, Channel origin, Runnable alive, Runnable over) {
        leaveHttp(
                client.pipeline().addLast(new Tunnel(origin, alive, over)),
                List.of(ClientConnection.class, ResponseEncoder.class, RequestDecoder.class));
        leaveHttp(
                origin.pipeline().addLast(new Tunnel(client, alive, over)),
                List.of(OriginSide.class, HttpRequestEncoder.class, ResponseDecoder.class));
        client.config().setAutoRead(true);
        origin.config().setAutoRead(true);
    }

    /** The decoder is removed last, and passes on its undecoded bytes. */
    private static void leaveHttp(ChannelPipeline pipeline, List<Class<? extends ChannelHandler>> handlers) {
        handlers.forEach(pipeline::remove);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        alive.run();
        if (!other.isActive()) {
            ReferenceCountUtil.release(message);
            return;
        }
        other.write(message, other.voidPromise());
        if (!other.isWritable()) {
            context.channel().config().setAutoRead(false);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        other.flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        other.config().setAutoRead(context.channel().isWritable());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        other.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        over.run();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        context.close();
    }
}
