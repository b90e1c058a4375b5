package meridian.etcd;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * Resets streams whose response is complete although the client has not finished sending (RFC 9113, section 8.1). It
 * might never do so, and gRPC would retain the call.
 */
final class RespondedStreams extends Http2ConnectionAdapter {
    private final Http2ConnectionHandler connection;
    private final ChannelHandlerContext context;

    /** @param context of that handler */
    RespondedStreams(Http2ConnectionHandler connection, ChannelHandlerContext context) {
        this.connection = connection;
        this.context = context;
    }

    @Override
    public void onStreamHalfClosed(Http2Stream stream) {
        if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
            context.executor().execute(() -> end(stream));
        }
    }

    private void end(Http2Stream stream) {
        if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
            connection.resetStream(context, stream.id(), Http2Error.NO_ERROR.code(), context.newPromise());
            context.flush();
        }
    }
}
