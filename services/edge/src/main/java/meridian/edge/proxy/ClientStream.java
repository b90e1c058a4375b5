package meridian.edge.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Stream;
import meridian.edge.http.StreamMessages;
import meridian.edge.http.Trailers;
import meridian.edge.proxy.Deadlines.Deadline;
import meridian.edge.request.Request;
import org.jspecify.annotations.Nullable;

/** A downstream HTTP/2 stream: one request and its response. */
final class ClientStream implements ClientSide {
    private final ClientStreams connection;
    private final Http2Stream stream;
    private @Nullable Exchange exchange;
    private boolean requestEnded;
    private boolean isReading = true;

    /** Request bytes not yet returned to the flow control window. */
    private int withheld;

    /** The deadline for the client to read the rest of the response. */
    private @Nullable Deadline leaving;

    ClientStream(ClientStreams connection, Http2Stream stream) {
        this.connection = connection;
        this.stream = stream;
    }

    void begin(HttpRequest head, boolean isWhole) {
        requestEnded = isWhole;
        Exchange begun = connection.sender().exchange(this, head);
        exchange = begun;
        begun.begin();
        if (isWhole) {
            take(LastHttpContent.EMPTY_LAST_CONTENT);
        }
    }

    /** @return the bytes to return to the flow control window */
    int take(ByteBuf data, int padding, boolean isEnd) {
        requestEnded = isEnd;
        int bytes = data.readableBytes() + padding;
        take(
                isEnd
                        ? new DefaultLastHttpContent(data.retain(), EmptyHttpHeaders.INSTANCE)
                        : new DefaultHttpContent(data.retain()));
        if (isReading || exchange == null) {
            return bytes;
        }
        withheld += bytes;
        return 0;
    }

    /** Trailers end the request. */
    void take(HttpHeaders trailers) {
        requestEnded = true;
        LastHttpContent last = new DefaultLastHttpContent(Unpooled.EMPTY_BUFFER, trailers);
        Trailers.clean(last);
        take(last);
    }

    private void take(HttpContent part) {
        if (exchange == null) {
            part.release();
        } else {
            exchange.content(part);
        }
    }

    /** No more request data is available for now. */
    void flushRequest() {
        if (exchange != null) {
            exchange.flushRequest();
        }
    }

    void writable() {
        if (exchange != null) {
            exchange.clientWritable();
        }
    }

    void closed() {
        if (leaving != null) {
            leaving.stop();
        }
        Exchange left = exchange;
        exchange = null;
        if (left != null) {
            left.clientLeft();
        }
    }

    @Override
    public void read(boolean on) {
        isReading = on;
        if (on && withheld > 0) {
            int more = withheld;
            withheld = 0;
            connection.allow(stream, more);
        }
    }

    @Override
    public boolean isReading() {
        return isReading;
    }

    @Override
    public boolean isWritable() {
        return connection.isWritable(stream);
    }

    @Override
    public void interim(Request request, HttpResponse head) {
        connection.write(stream, StreamMessages.respond(head), false);
        flush();
    }

    /** A full response is written with its last part. */
    @Override
    public void respond(Request request, HttpResponse head) {
        if (!(head instanceof LastHttpContent)) {
            connection.write(stream, StreamMessages.respond(head), false);
        }
    }

    @Override
    public void write(HttpContent part) {
        connection.write(stream, part.content(), false);
    }

    @Override
    public void flush() {
        connection.flush();
    }

    @Override
    public void last(Request request, LastHttpContent part) {
        if (part instanceof FullHttpResponse whole) {
            end(write(whole));
        } else if (part.trailingHeaders().isEmpty()) {
            end(connection.write(stream, part.content(), true));
        } else {
            write(part);
            end(connection.write(stream, StreamMessages.trailers(part.trailingHeaders()), true));
        }
    }

    @Override
    public void reply(Request request, FullHttpResponse response) {
        end(write(response));
    }

    /** Without a body the headers end the stream: gRPC clients expect an immediate failure there (Trailers-Only). */
    private ChannelFuture write(FullHttpResponse whole) {
        boolean hasBody = whole.content().isReadable();
        ChannelFuture sent = connection.write(stream, StreamMessages.respond(whole), !hasBody);
        if (hasBody) {
            return connection.write(stream, whole.content(), true);
        }
        whole.release();
        return sent;
    }

    private void end(ChannelFuture sent) {
        exchange = null;
        flush();
        if (!requestEnded) {
            sent.addListener(_ -> declineRest());
        }
        if (connection.hasUnsent(stream)) {
            LoopContext loop = connection.sender().loop();
            leaving = loop.deadlines().begin(() -> reset(Http2Error.CANCEL));
            leaving.in(loop.snapshot().http().keepAlive());
        }
    }

    /**
     * After the response the client need not send the rest of the request (RFC 9113, 8.1), unless it has arrived
     * meanwhile.
     */
    private void declineRest() {
        if (!requestEnded) {
            reset(Http2Error.NO_ERROR);
        }
    }

    @Override
    public void abort() {
        exchange = null;
        reset(Http2Error.INTERNAL_ERROR);
    }

    private void reset(Http2Error error) {
        connection.reset(stream, error);
    }

    @Override
    public Channel channel() {
        throw new IllegalStateException("a stream has no connection of its own");
    }
}
