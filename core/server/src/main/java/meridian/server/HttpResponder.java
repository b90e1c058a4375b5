package meridian.server;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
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
 * Writes the answer of a connection, and closes that behind it.
 *
 * @param streams a permit for each answer that goes on and on
 */
record HttpResponder(ChannelHandlerContext context, Semaphore streams) {
    private static final Logger LOG = LoggerFactory.getLogger(HttpResponder.class);

    /** Who takes nothing for so long does not read any more. */
    private static final int READER_SECONDS_MAX = 30;

    /** Those with a stream keep the thread that calls. */
    void send(AdminResponse answer) {
        if (answer.stream().isEmpty()) {
            sendWhole(answer);
        } else if (streams.tryAcquire()) {
            try {
                sendOnAndOn(answer, answer.stream().get());
            } finally {
                streams.release();
            }
        } else {
            sendWhole(AdminResponse.text(AdminResponse.UNAVAILABLE, "Too many follow already what happens here."));
        }
    }

    private void sendWhole(AdminResponse answer) {
        DefaultFullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(answer.status()),
                Unpooled.wrappedBuffer(answer.body().array()));
        describe(answer, response.headers());
        response.headers().set(HttpHeaderNames.CONTENT_LENGTH, answer.body().length());
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    private void sendOnAndOn(AdminResponse answer, HttpStream stream) {
        Thread writer = Thread.currentThread();
        context.channel().closeFuture().addListener(_ -> writer.interrupt());
        DefaultHttpResponse head =
                new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(answer.status()));
        describe(answer, head.headers());
        context.writeAndFlush(head);
        try {
            // Who reads says nothing.
            context.pipeline().remove(ReadTimeoutHandler.class);
            write(answer.body());
            stream.write(this::write);
        } catch (InterruptedException | NoSuchElementException _) {
            // Nobody reads it any more; of a closed connection, nothing is left.
        } catch (RuntimeException e) {
            LOG.warn("a stream broke off", e);
        } finally {
            context.close();
        }
    }

    private void write(Bytes part) throws InterruptedException {
        ChannelFuture written = context.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(part.array())));
        if (!written.await(READER_SECONDS_MAX, TimeUnit.SECONDS) || !written.isSuccess()) {
            throw new InterruptedException("nobody reads");
        }
    }

    /** What is told here is for this site alone, and is nothing but what it says it is. */
    private static void describe(AdminResponse answer, HttpHeaders headers) {
        headers.set(HttpHeaderNames.CONTENT_TYPE, answer.contentType())
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
                .set("x-content-type-options", "nosniff")
                .set("cross-origin-resource-policy", "same-origin");
        answer.headers().forEach(headers::set);
    }
}
