package meridian.edge.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import meridian.edge.http.StreamMessages;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/**
 * A downstream HTTP/2 connection. Its streams are plain objects, since Netty's child channels are a large part of the
 * cost of a small request.
 */
final class ClientStreams extends Http2ConnectionHandler {
    private final Sender sender;
    private final int windowBytes;
    private final Http2Connection.PropertyKey key = connection().newKey();

    /** Streams that received part of their request in this read, and expect more. */
    private final List<ClientStream> fed = new ArrayList<>();

    private @Nullable ChannelHandlerContext context;

    /** @param windowBytes the connection window */
    ClientStreams(
            Http2ConnectionDecoder decoder,
            Http2ConnectionEncoder encoder,
            Http2Settings settings,
            Sender sender,
            int windowBytes) {
        super(decoder, encoder, settings);
        this.sender = sender;
        this.windowBytes = windowBytes;
        decoder.frameListener(new Frames());
        connection().addListener(new StreamListener());
        encoder.flowController().listener(this::writabilityChanged);
    }

    Sender sender() {
        return sender;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) throws Exception {
        context = added;
        super.handlerAdded(added);
        Http2Stream all = connection().connectionStream();
        connection()
                .local()
                .flowController()
                .incrementWindowSize(all, windowBytes - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
        flush(added);
    }

    private @Nullable ClientStream find(Http2Stream stream) {
        return stream.getProperty(key);
    }

    private final class Frames extends Http2FrameAdapter {
        /** The codec calls only this overload, with default priorities. */
        @Override
        public void onHeadersRead(
                ChannelHandlerContext from,
                int id,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean isEnd)
                throws Http2Exception {
            Http2Stream stream = connection().stream(id);
            ClientStream known = find(stream);
            if (known == null) {
                HttpRequest head = StreamMessages.request(id, headers, isEnd);
                ClientStream begun = new ClientStream(ClientStreams.this, stream);
                stream.setProperty(key, begun);
                begun.begin(head, isEnd);
            } else {
                known.take(StreamMessages.trailers(id, headers));
            }
        }

        @Override
        public int onDataRead(ChannelHandlerContext from, int id, ByteBuf data, int padding, boolean isEnd) {
            ClientStream stream = find(connection().stream(id));
            if (stream == null) {
                return data.readableBytes() + padding;
            }
            if (!isEnd) {
                fed.add(stream);
            }
            return stream.take(data, padding, isEnd);
        }
    }

    /** Reports the end of a stream once, however it ends. */
    private final class StreamListener extends Http2ConnectionAdapter {
        @Override
        public void onStreamClosed(Http2Stream stream) {
            ClientStream closed = find(stream);
            if (closed != null) {
                closed.closed();
            }
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext from) throws Exception {
        fed.forEach(ClientStream::flushRequest);
        fed.clear();
        super.channelReadComplete(from);
    }

    private void writabilityChanged(Http2Stream stream) {
        ClientStream changed = find(stream);
        if (changed != null && changed.isWritable()) {
            changed.writable();
        }
    }

    /**
     * After GOAWAY the client opens no more streams, and closes once it has read all responses. If we closed, it might
     * lose some.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext from, Object event) {
        if (event == ClientSide.Farewell.INSTANCE) {
            int last = connection().remote().lastStreamCreated();
            goAway(from, last, Http2Error.NO_ERROR.code(), Unpooled.EMPTY_BUFFER, from.newPromise());
            from.flush();
        } else {
            from.fireUserEventTriggered(event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext from, Throwable cause) throws Exception {
        Tasks.report(cause);
        if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) == null) {
            from.close();
        } else {
            super.exceptionCaught(from, cause);
        }
    }

    boolean isWritable(Http2Stream stream) {
        return encoder().flowController().isWritable(stream);
    }

    /** Whether flow control still holds back part of its response. */
    boolean hasUnsent(Http2Stream stream) {
        return encoder().flowController().hasFlowControlled(stream);
    }

    ChannelFuture write(Http2Stream stream, Http2Headers headers, boolean isEnd) {
        return encoder()
                .writeHeaders(
                        context(), stream.id(), headers, 0, isEnd, context().newPromise());
    }

    ChannelFuture write(Http2Stream stream, ByteBuf data, boolean isEnd) {
        return encoder()
                .writeData(context(), stream.id(), data, 0, isEnd, context().newPromise());
    }

    void flush() {
        flush(context());
    }

    /** Returns bytes to the stream's flow control window. */
    void allow(Http2Stream stream, int bytes) {
        try {
            if (connection().local().flowController().consumeBytes(stream, bytes)) {
                context().flush();
            }
        } catch (Http2Exception e) {
            onError(context(), true, e);
        }
    }

    /** Unless the stream is closed. */
    void reset(Http2Stream stream, Http2Error error) {
        if (connection().stream(stream.id()) != null) {
            encoder()
                    .writeRstStream(
                            context(), stream.id(), error.code(), context().newPromise());
            context().flush();
        }
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(context, "streams exist only on a connection");
    }
}
