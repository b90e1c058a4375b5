package meridian.edge.proxy;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.http3.DefaultHttp3GoAwayFrame;
import io.netty.handler.codec.http3.DefaultHttp3SettingsFrame;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.handler.codec.http3.Http3ServerConnectionHandler;
import io.netty.handler.codec.http3.Http3Settings;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import java.util.Optional;
import meridian.server.Tasks;

/** A downstream HTTP/3 connection. It is closed when it has been idle for too long, or is idle while draining. */
final class Http3Connection extends ChannelInboundHandlerAdapter {
    /** Request streams have the ids 0, 4, 8 and so on. */
    private static final int STREAM_ID_STEP = 4;

    private final QuicChannel channel;
    private final Sender sender;
    private final Deadlines.Deadline idle;
    private int streams;
    private long nextStreamId;
    private boolean isLeaving;

    private Http3Connection(QuicChannel channel, Sender sender) {
        this.channel = channel;
        this.sender = sender;
        this.idle = sender.loop().deadlines().begin(this::close);
        idle.in(sender.loop().snapshot().http().headIdle());
        channel.closeFuture().addListener(_ -> idle.stop());
    }

    static void serve(QuicChannel channel, Sender sender) {
        Http3Connection connection = new Http3Connection(channel, sender);
        HttpConfig http = sender.loop().snapshot().http();
        Http3Settings settings = new Http3Settings().maxFieldSectionSize((long) http.headersMax() + http.lineMax());
        ChannelHandler streams = new ChannelInitializer<QuicStreamChannel>() {
            @Override
            protected void initChannel(QuicStreamChannel stream) {
                connection.opened(stream);
            }
        };
        channel.pipeline()
                .addLast(
                        new Http3ServerConnectionHandler(
                                streams, null, null, new DefaultHttp3SettingsFrame(settings), true),
                        connection);
    }

    private void opened(QuicStreamChannel stream) {
        if (isLeaving) {
            stream.shutdown(Http3ErrorCode.H3_REQUEST_REJECTED.code()).addListener(ChannelFutureListener.CLOSE);
            return;
        }
        streams++;
        nextStreamId = Math.max(nextStreamId, stream.streamId() + STREAM_ID_STEP);
        idle.clear();
        stream.pipeline().addLast(new Http3Stream(stream, sender));
        stream.closeFuture().addListener(_ -> {
            streams--;
            restartIdleTimeout();
        });
    }

    /** Closing discards what the client has not acknowledged yet, so it never follows a response at once. */
    private void restartIdleTimeout() {
        if (streams == 0) {
            HttpConfig http = sender.loop().snapshot().http();
            idle.in(isLeaving ? http.linger() : http.keepAlive());
        }
    }

    private void close() {
        channel.close(true, Http3ErrorCode.H3_NO_ERROR.code(), Unpooled.EMPTY_BUFFER);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == ClientSide.Farewell.INSTANCE && !isLeaving) {
            isLeaving = true;
            Optional.ofNullable(Http3.getLocalControlStream(channel))
                    .ifPresent(control -> control.writeAndFlush(new DefaultHttp3GoAwayFrame(nextStreamId)));
            restartIdleTimeout();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        close();
    }
}
