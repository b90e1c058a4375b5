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
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** An upstream connection or stream. It serves one exchange at a time. */
final class OriginSide extends ChannelInboundHandlerAdapter {
    /** Limit on interim responses (1xx). */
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

    /** Why it is no longer usable. */
    private @Nullable String error;

    private boolean isInterim;
    private int interims;
    private @Nullable HttpRequest requested;

    /**
     * @param restMax the idle timeout
     * @param decoder knows which responses have no body; absent if the protocol signals that itself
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

    /** Marks it idle. */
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

    /** Whether it was reused. Then the origin may have been closing it as this request was sent. */
    boolean hasServed() {
        return hasServed;
    }

    void serve(OriginUser next, HttpRequest head) {
        user = next;
        requested = head;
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

    /** The close event may arrive a moment after the close. */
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

    /** Discards the rest of the response. */
    void abandon() {
        user = null;
        channel.close();
    }

    /** After a timeout: the connection may be dead, so no other request should use it. */
    void abort() {
        abandon();
        home.distrust(this);
    }

    /** Whether it is reusable after a response. Any further data is unsolicited. */
    boolean isPersistent() {
        return persistent && error == null && channel.isActive() && decoder != null && !decoder.hasMore();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        OriginUser current = user;
        if (error != null && !channel.isActive()) {
            // A response without a length appears to end where its connection breaks.
            ReferenceCountUtil.release(message);
            return;
        }
        if (current == null) {
            // An unsolicited response would be taken for that of the next request.
            ReferenceCountUtil.release(message);
            channel.close();
            return;
        }
        Throwable problem =
                message instanceof HttpObject part ? part.decoderResult().cause() : null;
        if (problem != null) {
            ReferenceCountUtil.release(message);
            fail("its response is not HTTP: " + problem.getMessage());
            return;
        }
        if (message instanceof HttpResponse head) {
            String refusal = refuse(head);
            if (refusal != null) {
                ReferenceCountUtil.release(message);
                fail("its response is invalid: " + refusal);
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
            return "more than " + INTERIMS_MAX + " interim responses preceded it";
        }
        return requested == null ? null : ResponseRules.refuse(requested, head);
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
        Tasks.report(cause);
        String why = String.valueOf(cause.getMessage());
        if (decoder != null && cause instanceof IOException && channel.isActive()) {
            // An origin that stops reading a request may have responded. Once that is read the connection closes by
            // itself.
            error = why;
        } else {
            fail(why);
        }
    }

    /** On a stream the origin can signal that it has not processed the request (RFC 9113, 8.7). */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof Http2GoAwayFrame
                || (event instanceof Http2ResetFrame reset && reset.errorCode() == Http2Error.REFUSED_STREAM.code())) {
            leave(refused -> refused.refused("it accepted no more requests on this connection"));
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
            // Deferred: the failure may surface during the caller's write, which is not reentrant.
            channel.eventLoop().execute(() -> explanation.accept(left));
        }
    }
}
