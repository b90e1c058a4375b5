package meridian.edge.proxy;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2GoAwayFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import meridian.edge.balance.Endpoint;
import meridian.edge.http.ResponseDecoder;
import meridian.edge.http.ResponseRules;
import meridian.edge.http.Trailers;
import meridian.edge.proxy.Deadlines.Deadline;
import org.jspecify.annotations.Nullable;

/** The end of a connection to an origin, or of one of its streams. It serves one exchange after another. */
final class OriginSide extends ChannelInboundHandlerAdapter {
    /** Heads before the one that counts. */
    private static final int INTERIMS_MAX = 16;

    private final Channel channel;
    private final Endpoint endpoint;
    private final OriginPool home;
    private final Duration restMax;
    private final Deadline deadline;
    private final @Nullable ResponseDecoder decoder;
    private @Nullable OriginUser user;
    private boolean persistent;
    private boolean hasServed;

    /** Why nothing can be sent any more. */
    private @Nullable String error;

    private boolean isInterim;
    private int interims;
    private @Nullable HttpRequest asked;

    /**
     * @param restMax so long it stays when nobody needs it
     * @param decoder knows which answers have no body; none where the protocol says so itself
     */
    OriginSide(
            Channel channel,
            Endpoint endpoint,
            OriginPool home,
            Duration restMax,
            Deadlines deadlines,
            @Nullable ResponseDecoder decoder) {
        this.channel = channel;
        this.endpoint = endpoint;
        this.home = home;
        this.restMax = restMax;
        this.deadline = deadlines.begin(channel::close);
        this.decoder = decoder;
    }

    Endpoint endpoint() {
        return endpoint;
    }

    /** Nobody needs it for now. */
    void rest() {
        read(true);
        deadline.in(restMax);
    }

    void taken() {
        deadline.clear();
    }

    Channel channel() {
        return channel;
    }

    /** Answered it a request before this one? Then it may have been about to close as this one was sent. */
    boolean hasServed() {
        return hasServed;
    }

    void serve(OriginUser next, HttpRequest head) {
        user = next;
        asked = head;
        interims = 0;
        persistent = false;
        if (decoder != null) {
            decoder.expect(head.method());
        }
        write(head);
    }

    void write(Object message) {
        channel.write(message, channel.voidPromise());
    }

    void flush() {
        channel.flush();
    }

    /** Once it is closed it may take a moment until everybody has heard of that. */
    boolean isOpen() {
        return channel.isActive();
    }

    boolean isWritable() {
        return channel.isWritable();
    }

    void read(boolean on) {
        if (channel.config().isAutoRead() != on) {
            channel.config().setAutoRead(on);
        }
    }

    /** Nobody waits for the rest of what it has to say. */
    void abandon() {
        user = null;
        channel.close();
    }

    /** It did not answer in time: perhaps the connection is dead, and nobody else shall wait to find out. */
    void giveUp() {
        abandon();
        home.distrust(this);
    }

    /** Can it serve another request? Asked when an answer is over. What has come after it nobody has asked for. */
    boolean isPersistent() {
        return persistent && error == null && channel.isActive() && decoder != null && !decoder.hasMore();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        OriginUser current = user;
        if (error != null && !channel.isActive()) {
            // An answer without a length seems to end where its connection breaks.
            ReferenceCountUtil.release(message);
            return;
        }
        if (current == null) {
            // Who answers without being asked would answer the next request wrongly.
            ReferenceCountUtil.release(message);
            channel.close();
            return;
        }
        Throwable problem =
                message instanceof HttpObject part ? part.decoderResult().cause() : null;
        if (problem != null) {
            ReferenceCountUtil.release(message);
            fail("its answer is no HTTP: " + problem.getMessage());
            return;
        }
        if (message instanceof HttpResponse head) {
            String refusal = refuse(head);
            if (refusal != null) {
                ReferenceCountUtil.release(message);
                fail("its answer cannot be trusted: " + refusal);
                return;
            }
            head(current, head);
        }
        if (message instanceof HttpContent part) {
            content(current, part);
        }
    }

    private @Nullable String refuse(HttpResponse head) {
        if (decoder == null) {
            ResponseRules.clean(head.headers());
        }
        if (head.status().codeClass() == HttpStatusClass.INFORMATIONAL && ++interims > INTERIMS_MAX) {
            return "more than " + INTERIMS_MAX + " heads came before it";
        }
        return asked == null ? null : ResponseRules.refuse(asked, head);
    }

    private void head(OriginUser current, HttpResponse head) {
        isInterim = head.status().codeClass() == HttpStatusClass.INFORMATIONAL
                && !head.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS);
        if (isInterim) {
            current.interim(head);
        } else {
            persistent = decoder != null && HttpUtil.isKeepAlive(head);
            current.head(head);
        }
    }

    private void content(OriginUser current, HttpContent part) {
        if (isInterim) {
            isInterim = false;
            part.release();
        } else if (part instanceof LastHttpContent last) {
            Trailers.clean(last);
            user = null;
            hasServed = true;
            current.last(last);
        } else {
            current.content(part);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (user != null) {
            user.pause();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (user != null && channel.isWritable()) {
            user.writable();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (user == null) {
            home.forget(this);
        }
        fail(error == null ? "it closed the connection" : error);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        deadline.stop();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        String why = String.valueOf(cause.getMessage());
        if (decoder != null && cause instanceof IOException && channel.isActive()) {
            // Who takes no more of a request may have answered it. Once that is read the connection ends by itself.
            error = why;
        } else {
            fail(why);
        }
    }

    /** On a stream the origin can say that it did nothing, and will not (RFC 9113, 8.7). */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof Http2GoAwayFrame
                || (event instanceof Http2ResetFrame reset && reset.errorCode() == Http2Error.REFUSED_STREAM.code())) {
            leave(refused -> refused.refused("it took no more requests on this connection"));
        }
        context.fireUserEventTriggered(event);
    }

    private void fail(String why) {
        leave(failed -> failed.broken(why));
    }

    private void leave(Consumer<OriginUser> explanation) {
        OriginUser left = user;
        user = null;
        channel.close();
        if (left != null) {
            // Not at once: it may show while he writes, and then he is in the midst of something.
            channel.eventLoop().execute(() -> explanation.accept(left));
        }
    }
}
