package meridian.edge.proxy;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http3.DefaultHttp3DataFrame;
import io.netty.handler.codec.http3.DefaultHttp3HeadersFrame;
import io.netty.handler.codec.http3.Http3DataFrame;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.handler.codec.http3.Http3Headers;
import io.netty.handler.codec.http3.Http3HeadersFrame;
import io.netty.handler.codec.http3.Http3RequestStreamFrame;
import io.netty.handler.codec.http3.Http3RequestStreamInboundHandler;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicStreamChannel;
import meridian.edge.http.StreamMessages;
import meridian.edge.request.Request;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** A downstream HTTP/3 stream: one request and its response. */
final class Http3Stream extends Http3RequestStreamInboundHandler implements ClientSide {
    /** An empty frame of a reserved type, which clients ignore (RFC 9114, 7.2.8). */
    private static final byte[] RESERVED_FRAME = {0x21, 0};

    private final QuicStreamChannel stream;
    private final Sender sender;
    /** For the request's headers, and for the client to read the end of the response. */
    private final Deadlines.Deadline deadline;

    /** The headers of a request whose next frame shows whether it has a body. */
    private @Nullable Http3Headers undecided;

    private @Nullable Exchange exchange;
    private ChannelFuture lastWrite;
    private boolean hasBegun;
    private boolean requestEnded;

    Http3Stream(QuicStreamChannel stream, Sender sender) {
        this.stream = stream;
        this.sender = sender;
        this.lastWrite = stream.newSucceededFuture();
        this.deadline = sender.loop().deadlines().begin(this::cancel);
        deadline.in(sender.loop().snapshot().http().headIdle());
        stream.closeFuture().addListener(_ -> {
            deadline.stop();
            leave();
        });
    }

    /** Trailers of requests are dropped. */
    @Override
    protected void channelRead(ChannelHandlerContext context, Http3HeadersFrame frame) {
        if (!hasBegun && undecided == null) {
            undecided = frame.headers();
            String method = String.valueOf(undecided.method());
            if (!method.equals(HttpMethod.GET.name()) && !method.equals(HttpMethod.HEAD.name())) {
                begin(false);
            }
        }
    }

    private void begin(boolean isWhole) {
        Http3Headers headers = undecided;
        if (headers == null) {
            return;
        }
        undecided = null;
        hasBegun = true;
        HttpRequest head;
        try {
            head = StreamMessages.request(headers, isWhole);
        } catch (IllegalArgumentException _) {
            reset(Http3ErrorCode.H3_MESSAGE_ERROR);
            return;
        }
        deadline.clear();
        Exchange begun = sender.exchange(this, head);
        exchange = begun;
        begun.begin();
    }

    @Override
    protected void channelRead(ChannelHandlerContext context, Http3DataFrame frame) {
        begin(false);
        take(new DefaultHttpContent(frame.content()));
    }

    @Override
    protected void channelInputClosed(ChannelHandlerContext context) {
        if (!requestEnded) {
            requestEnded = true;
            begin(true);
            take(LastHttpContent.EMPTY_LAST_CONTENT);
        }
    }

    private void take(HttpContent part) {
        if (exchange == null) {
            part.release();
        } else {
            exchange.content(part);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (exchange != null && !requestEnded) {
            exchange.flushRequest();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        // Deferred, because a stream reports this from within a write.
        sender.loop().execute(() -> {
            if (exchange != null && isWritable()) {
                exchange.clientWritable();
            }
        });
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        cancel();
    }

    private void cancel() {
        leave();
        reset(Http3ErrorCode.H3_REQUEST_CANCELLED);
    }

    private void leave() {
        Exchange left = exchange;
        exchange = null;
        if (left != null) {
            left.clientLeft();
        }
    }

    private void reset(Http3ErrorCode error) {
        stream.shutdown(error.code()).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void read(boolean on) {
        stream.config().setAutoRead(on);
    }

    @Override
    public boolean isReading() {
        return stream.config().isAutoRead();
    }

    @Override
    public boolean isWritable() {
        return stream.isWritable();
    }

    @Override
    public void interim(Request request, HttpResponse head) {
        writeHead(head);
        flush();
    }

    @Override
    public void respond(Request request, HttpResponse head) {
        writeHead(head);
    }

    private void writeHead(HttpResponse head) {
        send(new DefaultHttp3HeadersFrame(
                StreamMessages.fields(head.headers()).status(head.status().codeAsText())));
    }

    @Override
    public void write(HttpContent part) {
        if (part.content().isReadable()) {
            send(new DefaultHttp3DataFrame(part.content()));
        } else {
            part.release();
        }
    }

    /** A client that stops reading shows only in failed writes. */
    private void send(Http3RequestStreamFrame frame) {
        lastWrite = stream.write(frame).addListener(written -> {
            if (!written.isSuccess()) {
                sender.loop().execute(this::cancel);
            }
        });
    }

    @Override
    public void flush() {
        stream.flush();
    }

    @Override
    public void last(Request request, LastHttpContent part) {
        exchange = null;
        write(part);
        if (!part.trailingHeaders().isEmpty()) {
            send(new DefaultHttp3HeadersFrame(StreamMessages.fields(part.trailingHeaders())));
        }
        deadline.in(sender.loop().snapshot().http().keepAlive());
        flush();
        // The end of the stream would overtake writes that wait for flow control.
        lastWrite.addListener(written -> {
            if (written.isSuccess()) {
                sender.loop().execute(this::finish);
            }
        });
    }

    /**
     * The end of the stream must carry data: quiche forgets a stream once all its bytes are acknowledged, even if it has not sent the end yet.
     * The first context writes below the HTTP/3 codec.
     */
    private void finish() {
        if (!stream.isActive()) {
            return;
        }
        stream.pipeline()
                .firstContext()
                .writeAndFlush(new DefaultQuicStreamFrame(Unpooled.wrappedBuffer(RESERVED_FRAME), true))
                .addListener(_ -> {
                    if (!requestEnded) {
                        // The client need not send the rest of the request (RFC 9114, 4.1).
                        stream.shutdownInput(Http3ErrorCode.H3_NO_ERROR.code());
                    }
                    stream.close();
                });
    }

    @Override
    public void reply(Request request, FullHttpResponse response) {
        writeHead(response);
        last(request, response);
    }

    @Override
    public void abort() {
        exchange = null;
        reset(Http3ErrorCode.H3_INTERNAL_ERROR);
    }

    @Override
    public Channel channel() {
        throw new IllegalStateException("a stream has no connection of its own");
    }
}
