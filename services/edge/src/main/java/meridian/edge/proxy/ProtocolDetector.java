package meridian.edge.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import java.util.List;
import meridian.edge.proxy.Deadlines.Deadline;
import meridian.server.Tasks;

/** Detects HTTP/2 or HTTP/1.1 by the connection preface (RFC 9113, 3.4), and removes itself. */
final class ProtocolDetector extends ByteToMessageDecoder {
    private final Deadline deadline;
    private final ProtocolChoice choice;

    /** @param deadline for the first bytes; stopped once they arrive */
    ProtocolDetector(Deadline deadline, ProtocolChoice choice) {
        this.deadline = deadline;
        this.choice = choice;
    }

    /** Adds the protocol handlers to the pipeline. */
    interface ProtocolChoice {
        void created(boolean isHttp2);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();
        int seen = Math.min(in.readableBytes(), preface.readableBytes());
        boolean isAlike = io.netty.buffer.ByteBufUtil.equals(in, in.readerIndex(), preface, 0, seen);
        if (!isAlike || seen == preface.readableBytes()) {
            choice.created(isAlike);
            context.pipeline().remove(this);
        }
    }

    /** TCP health checks and port scans may reset the connection, which is no error. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        context.close();
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        deadline.stop();
    }
}
