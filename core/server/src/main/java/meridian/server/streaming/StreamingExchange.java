package meridian.server.streaming;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One request and its response. */
public final class StreamingExchange {
    private static final int SMALL_BYTES = 32 << 10;

    private final Inbound inbound;
    private final HttpRequest head;
    private final MinDataRate pace;
    private final Runnable trusted;
    private final HttpHeaders response = new DefaultHttpHeaders();
    private ByteBuf piece = Unpooled.EMPTY_BUFFER;
    private ChannelFuture written;
    private boolean continued;
    private boolean bodyEnded;
    private boolean responded;
    private int status;

    StreamingExchange(Inbound inbound, HttpRequest head, MinDataRate pace, Runnable trusted) {
        this.inbound = inbound;
        this.head = head;
        this.pace = pace;
        this.trusted = trusted;
        this.written = inbound.channel.newSucceededFuture();
    }

    public HttpRequest head() {
        return head;
    }

    public InetAddress from() {
        return ((InetSocketAddress) inbound.channel.remoteAddress()).getAddress();
    }

    /** The connection can no longer be evicted by new ones. */
    public void trust() {
        trusted.run();
    }

    /** The response headers. */
    public HttpHeaders headers() {
        return response;
    }

    /** 0 until the response has begun. */
    public int status() {
        return status;
    }

    /** A client that waits for {@code 100 Continue} gets it with the first read. */
    public InputStream body() {
        return new BulkInput() {
            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                if (!fill()) {
                    return -1;
                }
                int count = Math.min(length, piece.readableBytes());
                piece.readBytes(into, offset, count);
                return count;
            }
        };
    }

    @SuppressWarnings("ThreadPriorityCheck") // A virtual thread that yields always frees its carrier.
    private boolean fill() throws IOException {
        if (!continued && HttpUtil.is100ContinueExpected(head)) {
            inbound.channel.writeAndFlush(
                    new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
        continued = true;
        while (!piece.isReadable() && !bodyEnded) {
            HttpContent next = inbound.take(pace);
            piece.release();
            piece = next.content();
            if (next.decoderResult().isFailure() || inbound.isDropped()) {
                throw new EOFException("the body is broken off");
            }
            bodyEnded = next instanceof LastHttpContent;
            pace.moved(piece.readableBytes());
            if (!bodyEnded) {
                // Virtual threads are not preempted, and a fast client never makes this one wait.
                Thread.yield();
            }
        }
        return piece.isReadable();
    }

    public void respond(int code, byte[] body) throws IOException {
        respond(code, body.length, List.of(Unpooled.wrappedBuffer(body)).iterator());
    }

    /**
     * Nothing is sent before the first piece is available, so a failure to get it can still be reported.
     *
     * @param body each piece that is taken from it is released
     */
    public void respond(int code, long length, Iterator<ByteBuf> body) throws IOException {
        Iterator<ByteBuf> pieces = head.method().equals(HttpMethod.HEAD) ? Collections.emptyIterator() : body;
        ByteBuf next = pieces.hasNext() ? pieces.next() : Unpooled.EMPTY_BUFFER;
        try {
            sendHead(code, length);
            while (pieces.hasNext()) {
                ByteBuf sent = next;
                send(new DefaultHttpContent(sent));
                next = pieces.next();
                sent.release();
            }
            boolean large = next.readableBytes() > SMALL_BYTES;
            send(new DefaultLastHttpContent(next));
            // Unread large responses are bounded by the threads, small ones by the connections.
            if (large) {
                awaitWritten();
            }
            responded = true;
        } finally {
            next.release();
        }
    }

    private void sendHead(int code, long length) throws IOException {
        if (head.decoderResult().isSuccess()
                && HttpUtil.getContentLength(head, 0L) == 0
                && !HttpUtil.isTransferEncodingChunked(head)) {
            fill();
        }
        status = code;
        if (code != HttpResponseStatus.NOT_MODIFIED.code()) {
            response.set(HttpHeaderNames.CONTENT_LENGTH, length);
        }
        HttpUtil.setKeepAlive(response, head.protocolVersion(), bodyEnded && HttpUtil.isKeepAlive(head));
        inbound.channel.write(
                new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(code), response));
    }

    /** The caller keeps its reference to the content. */
    private void send(HttpContent content) throws IOException {
        awaitWritten();
        pace.moved(content.content().readableBytes());
        written = inbound.channel.writeAndFlush(content.retain());
    }

    private void awaitWritten() throws IOException {
        pace.await(nanos -> written.await(nanos, TimeUnit.NANOSECONDS));
        if (!written.isSuccess()) {
            throw new IOException("the connection has ended", written.cause());
        }
    }

    /** An aborted response closes the connection, so that the client does not take it as complete. */
    void end() {
        piece.release();
        if (!responded) {
            inbound.channel.close();
            return;
        }
        if (bodyEnded && !HttpUtil.isKeepAlive(head)) {
            written.addListener(ChannelFutureListener.CLOSE);
        }
        inbound.served(bodyEnded && HttpUtil.isKeepAlive(head), written);
    }
}
