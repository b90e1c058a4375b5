package meridian.edge.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;

/** Validates client frames against the stream state (RFC 9113, 5.1), beyond the codec's own checks. */
public final class FrameRules extends Http2FrameListenerDecorator {
    private final StreamHistory history;
    private final FrameQuota quota;

    public FrameRules(Http2FrameListener codec, StreamHistory history, FrameQuota quota) {
        super(codec);
        this.history = history;
        this.quota = quota;
    }

    @Override
    public void onHeadersRead(ChannelHandlerContext context, int id, Http2Headers headers, int padding, boolean end)
            throws Http2Exception {
        check(id, headers);
        if (!history.isCutOff(id)) {
            super.onHeadersRead(context, id, headers, padding, end);
        }
    }

    /** Priorities are deprecated (RFC 9113, 5.3). */
    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean end)
            throws Http2Exception {
        onHeadersRead(context, id, headers, padding, end);
    }

    private void check(int id, Http2Headers headers) throws Http2Exception {
        Http2Connection connection = history.connection();
        Http2Stream stream = connection.stream(id);
        if (stream != null) {
            if (stream.state() == Http2Stream.State.HALF_CLOSED_REMOTE && !stream.isResetSent()) {
                throw Http2Exception.streamError(
                        id, Http2Error.STREAM_CLOSED, "Headers after the end of stream %d", id);
            }
        } else if (history.hasBegun(id)) {
            history.refuse(id);
        } else {
            history.begins(id);
            StreamHeads.check(id, headers);
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean end)
            throws Http2Exception {
        if (!end && !data.isReadable()) {
            quota.takeIdle();
        }
        if (history.isCutOff(id)) {
            // Its bytes still count against the connection window.
            Http2Connection connection = history.connection();
            connection.local().flowController().receiveFlowControlledFrame(connection.stream(id), data, padding, end);
            return 0;
        }
        return super.onDataRead(context, id, data, padding, end);
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext context, int id, long errorCode) throws Http2Exception {
        quota.takeReset();
        if (!history.isCutOff(id)) {
            super.onRstStreamRead(context, id, errorCode);
        }
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext context, int id, int increment) throws Http2Exception {
        if (!history.isCutOff(id)) {
            super.onWindowUpdateRead(context, id, increment);
        }
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
        quota.takeIdle();
        super.onSettingsRead(context, settings);
    }

    @Override
    public void onPriorityRead(ChannelHandlerContext context, int id, int dependency, short weight, boolean exclusive)
            throws Http2Exception {
        quota.takeIdle();
        super.onPriorityRead(context, id, dependency, weight, exclusive);
    }

    @Override
    public void onUnknownFrame(ChannelHandlerContext context, byte type, int id, Http2Flags flags, ByteBuf payload)
            throws Http2Exception {
        quota.takeIdle();
        super.onUnknownFrame(context, type, id, flags, payload);
    }
}
