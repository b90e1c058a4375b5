package meridian.edge.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import java.util.List;
import meridian.edge.proxy.Deadlines.Deadline;

/** Tells HTTP/2 from HTTP/1.1 by how a connection begins (RFC 9113, 3.4), and leaves. */
final class ProtocolDetector extends ByteToMessageDecoder {
    private final Deadline deadline;
    private final ProtocolChoice choice;

    /** @param deadline for these bytes; it is stopped once they are there */
    ProtocolDetector(Deadline deadline, ProtocolChoice choice) {
        this.deadline = deadline;
        this.choice = choice;
    }

    /** Puts what speaks the protocol into the pipeline. */
    interface ProtocolChoice {
        void made(boolean isHttp2);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();
        int seen = Math.min(in.readableBytes(), preface.readableBytes());
        boolean isAlike = io.netty.buffer.ByteBufUtil.equals(in, in.readerIndex(), preface, 0, seen);
        if (!isAlike || seen == preface.readableBytes()) {
            choice.made(isAlike);
            context.pipeline().remove(this);
        }
    }

    /** Whoever only looks whether somebody listens may break off, and that is no trouble. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        deadline.stop();
    }
}
