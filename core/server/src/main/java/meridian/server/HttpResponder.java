package meridian.server;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.util.NoSuchElementException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import meridian.base.Bytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a connection's response, and then closes it.
 *
 * @param streams a permit for each streaming response
 */
record HttpResponder(ChannelHandlerContext context, Semaphore streams) {
    private static final Logger LOG = LoggerFactory.getLogger(HttpResponder.class);

    /** A client that reads nothing for this long is considered gone. */
    private static final int READER_SECONDS_MAX = 30;

    /** Streaming responses block the calling thread. */
    void send(AdminResponse response) {
        if (response.stream().isEmpty()) {
            sendWhole(response);
        } else if (streams.tryAcquire()) {
            try {
                sendOnAndOn(response, response.stream().get());
            } finally {
                streams.release();
            }
        } else {
            sendWhole(AdminResponse.text(AdminResponse.UNAVAILABLE, "Too many open event streams."));
        }
    }

    private void sendWhole(AdminResponse reply) {
        context.writeAndFlush(whole(reply)).addListener(ChannelFutureListener.CLOSE);
    }

    static FullHttpResponse whole(AdminResponse reply) {
        DefaultFullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(reply.status()),
                Unpooled.wrappedBuffer(reply.body().array()));
        describe(reply, response.headers());
        response.headers().set(HttpHeaderNames.CONTENT_LENGTH, reply.body().length());
        return response;
    }

    private void sendOnAndOn(AdminResponse response, HttpStream stream) {
        Thread writer = Thread.currentThread();
        context.channel().closeFuture().addListener(_ -> writer.interrupt());
        DefaultHttpResponse head =
                new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()));
        describe(response, head.headers());
        context.writeAndFlush(head);
        try {
            // A streaming client sends nothing.
            context.pipeline().remove(ReadTimeoutHandler.class);
            write(response.body());
            stream.write(this::write);
        } catch (InterruptedException | NoSuchElementException _) {
            // The client is gone, and a closed connection needs no cleanup.
        } catch (RuntimeException e) {
            LOG.warn("a stream was aborted", e);
        } finally {
            context.close();
        }
    }

    private void write(Bytes part) throws InterruptedException {
        ChannelFuture written = context.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(part.array())));
        if (!written.await(READER_SECONDS_MAX, TimeUnit.SECONDS) || !written.isSuccess()) {
            throw new InterruptedException("the client is not reading");
        }
    }

    /** Security headers: same-site only, and no content sniffing. */
    private static void describe(AdminResponse response, HttpHeaders headers) {
        headers.set(HttpHeaderNames.CONTENT_TYPE, response.contentType())
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
                .set("x-content-type-options", "nosniff")
                .set("cross-origin-resource-policy", "same-origin");
        response.headers().forEach(headers::set);
    }
}
