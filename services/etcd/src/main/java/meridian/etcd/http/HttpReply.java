package meridian.etcd.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;

/** The response to one request: complete or chunked. Used on the connection's event loop only. */
final class HttpReply {
    static final String JSON = "application/json";
    static final String PLAIN = "text/plain; charset=utf-8";
    static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

    private final ChannelHandlerContext context;
    private final HttpVersion version;
    private final boolean keepsAlive;
    private final Ended ended;
    private boolean begun;

    HttpReply(ChannelHandlerContext context, HttpVersion version, boolean keepsAlive, Ended ended) {
        this.context = context;
        this.version = version;
        this.keepsAlive = keepsAlive;
        this.ended = ended;
    }

    /** Notified when the response is complete. */
    interface Ended {
        /** @param lastWrite completes when the response is sent */
        void ended(ChannelFuture lastWrite, boolean keepsAlive);
    }

    /** Whether a part was sent, after which the status cannot change. */
    boolean hasBegun() {
        return begun;
    }

    ChannelFuture whole(HttpResponseStatus status, String type, String text) {
        return whole(status, type, text, EmptyHttpHeaders.INSTANCE);
    }

    /** Closes the connection, whatever has been sent. */
    void abort() {
        context.close();
    }

    void refuseMethod(HttpMethod allowed) {
        whole(
                HttpResponseStatus.METHOD_NOT_ALLOWED,
                PLAIN,
                "Method Not Allowed\n",
                new DefaultHttpHeaders().set(HttpHeaderNames.ALLOW, allowed.name()));
    }

    ChannelFuture whole(HttpResponseStatus status, String type, String text, HttpHeaders headers) {
        begun = true;
        var response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, ByteBufUtil.writeUtf8(context.alloc(), text));
        response.headers().set(headers);
        describe(response, type);
        HttpUtil.setContentLength(response, response.content().readableBytes());
        return end(context.writeAndFlush(response), keepsAlive);
    }

    /** Sends one more part of a successful response. */
    ChannelFuture part(String text) {
        begin();
        return context.writeAndFlush(new DefaultHttpContent(ByteBufUtil.writeUtf8(context.alloc(), text)));
    }

    ChannelFuture end() {
        begin();
        return end(context.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT), keepsAlive && canChunk());
    }

    private ChannelFuture end(ChannelFuture written, boolean goesOn) {
        ended.ended(written, goesOn);
        return written;
    }

    private void begin() {
        if (!begun) {
            begun = true;
            HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
            describe(head, JSON);
            if (canChunk()) {
                HttpUtil.setTransferEncodingChunked(head, true);
            } else {
                HttpUtil.setKeepAlive(head, false);
            }
            context.write(head);
        }
    }

    /** HTTP/1.0 clients detect the end of a response by the connection closing. */
    private boolean canChunk() {
        return version.equals(HttpVersion.HTTP_1_1);
    }

    private void describe(HttpResponse response, String type) {
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, type)
                // Responses are for programs: no browser should render them as a page.
                .set("x-content-type-options", "nosniff");
        HttpUtil.setKeepAlive(response.headers(), version, keepsAlive);
    }
}
