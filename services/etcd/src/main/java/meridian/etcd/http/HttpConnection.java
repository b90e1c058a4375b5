package meridian.etcd.http;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import meridian.etcd.Peer;
import meridian.server.ConnectionLimit;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP/1.1 connection. It serves requests sequentially; pipelined ones are queued, and reading pauses when the queue
 * is full.
 */
public final class HttpConnection extends ChannelDuplexHandler {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

    /** How long a client may keep sending a body after its response, so that it can read the response first. */
    private static final long LEFTOVER_SECONDS_MAX = 5;

    private final JsonGateway gateway;
    private final ConnectionLimit.Connection place;
    private final HttpRouter router;
    private final Queue<HttpObject> waiting = new ArrayDeque<>();
    private Attributes attributes = Attributes.EMPTY;
    private @Nullable HttpTask task;

    /** Whether more of the current request's body is expected. */
    private boolean bodyComes;

    /** The last response was sent: further input is discarded. */
    private boolean finished;

    private @Nullable ChannelPromise closing;

    /** @param place notified when a request arrives */
    public HttpConnection(JsonGateway gateway, ConnectionLimit.Connection place) {
        this.gateway = gateway;
        this.place = place;
        this.router = new HttpRouter(gateway);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        Attributes.Builder known = Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, context.channel().remoteAddress());
        SslHandler tls = context.pipeline().get(SslHandler.class);
        if (tls != null) {
            known.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.engine().getSession());
        }
        attributes = new Peer().transportReady(known.build());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (finished || !(message instanceof HttpObject part)) {
            ReferenceCountUtil.release(message);
            if (finished && message instanceof LastHttpContent) {
                context.close();
            }
        } else if (task != null && !bodyComes) {
            waiting.add(part);
        } else {
            take(context, part);
        }
        regulate(context);
    }

    private void take(ChannelHandlerContext context, HttpObject part) {
        try {
            if (part.decoderResult().isFailure()) {
                refuse(context, part.decoderResult().cause());
                return;
            }
            if (part instanceof HttpRequest request) {
                begin(context, request);
            }
            if (part instanceof HttpContent content && task != null) {
                // First: a response sent now is for a complete request.
                bodyComes = !(content instanceof LastHttpContent);
                task.take(content.content());
                if (!bodyComes && task != null) {
                    place.requested();
                    task.end();
                }
            }
        } finally {
            ReferenceCountUtil.release(part);
        }
    }

    /** Invalid HTTP; the input after it cannot be parsed either. */
    private void refuse(ChannelHandlerContext context, Throwable cause) {
        LOG.info("{} sent invalid HTTP: {}", Peer.address(attributes), cause.getMessage());
        boolean tooLong = cause instanceof TooLongHttpHeaderException || cause instanceof TooLongHttpLineException;
        abort();
        finished = true;
        var response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                tooLong ? HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE : HttpResponseStatus.BAD_REQUEST);
        HttpUtil.setContentLength(response, 0);
        HttpUtil.setKeepAlive(response, false);
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    private void begin(ChannelHandlerContext context, HttpRequest request) {
        bodyComes = true;
        HttpReply reply = new HttpReply(
                context,
                request.protocolVersion(),
                HttpUtil.isKeepAlive(request),
                (lastWrite, keepsAlive) -> replied(context, lastWrite, keepsAlive));
        if (HttpUtil.is100ContinueExpected(request)) {
            context.writeAndFlush(new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
        }
        var origin = new JsonCall.Origin(attributes, context.executor(), reply);
        task = router.route(request, origin, () -> regulate(context));
    }

    private void replied(ChannelHandlerContext context, ChannelFuture lastWrite, boolean keepsAlive) {
        task = null;
        if (closing != null) {
            finish(lastWrite, () -> context.close(closing));
        } else if (bodyComes) {
            finish(lastWrite, () -> {});
            context.executor().schedule(() -> context.close(), LEFTOVER_SECONDS_MAX, TimeUnit.SECONDS);
        } else if (!keepsAlive) {
            finish(lastWrite, context::close);
        } else {
            // Deferred: the response may have been sent while the request was still being processed.
            context.executor().execute(() -> proceed(context));
        }
    }

    private void finish(ChannelFuture lastWrite, Runnable then) {
        finished = true;
        discardWaiting();
        lastWrite.addListener(_ -> then.run());
    }

    private void proceed(ChannelHandlerContext context) {
        while (!finished && (task == null || bodyComes) && !waiting.isEmpty()) {
            take(context, waiting.remove());
        }
        regulate(context);
    }

    private void regulate(ChannelHandlerContext context) {
        int tooMany = gateway.limits().waiting();
        boolean full = waiting.size() >= tooMany || (task != null && task.waiting() >= tooMany);
        context.channel().config().setAutoRead(!full);
    }

    private void discardWaiting() {
        waiting.forEach(ReferenceCountUtil::release);
        waiting.clear();
    }

    private void abort() {
        HttpTask current = task;
        task = null;
        if (current != null) {
            current.cancel();
        }
        discardWaiting();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent && (task == null || !task.isServed())) {
            context.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        finished = true;
        abort();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        LOG.debug("{}", Peer.address(attributes), cause);
        finished = true;
        abort();
        context.close();
    }

    /** The server is stopping, and lets in-flight requests finish. */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (task != null && task.isServed() && closing == null) {
            closing = promise;
        } else {
            context.close(promise);
        }
    }

    /** Our own responses are written below this handler, so this is the server's command to stop immediately. */
    @Override
    public void write(ChannelHandlerContext context, Object command, ChannelPromise promise) {
        ReferenceCountUtil.release(command);
        finished = true;
        abort();
        context.close(promise);
    }
}
