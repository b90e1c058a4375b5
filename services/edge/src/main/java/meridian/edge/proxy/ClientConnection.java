package meridian.edge.proxy;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Deque;
import meridian.edge.http.RequestRules;
import meridian.edge.http.ResponseEncoder;
import meridian.edge.http.Trailers;
import meridian.edge.proxy.Deadlines.Deadline;
import meridian.edge.request.Request;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** A downstream HTTP/1.1 connection. It handles one exchange at a time. */
final class ClientConnection extends ChannelInboundHandlerAdapter implements ClientSide {
    private final Channel channel;
    private final Sender sender;
    private final LoopContext loop;
    private final ResponseEncoder encoder = new ResponseEncoder();
    private final Deadline deadline;

    /**
     * Pipelined messages that arrived before the previous response. One read may bring many; reading is paused then.
     */
    private final Deque<Object> waiting = new ArrayDeque<>(0);

    private @Nullable Exchange exchange;
    private boolean requestEnded = true;
    private boolean persistent = true;
    private boolean isTakingWaiting;

    /** Whether the client was told that the connection will close. */
    private boolean isLeaving;

    ClientConnection(Channel channel, Sender sender) {
        this.channel = channel;
        this.sender = sender;
        this.loop = sender.loop();
        this.deadline = loop.deadlines().begin(channel::close);
        deadline.in(loop.snapshot().http().headIdle());
    }

    ResponseEncoder encoder() {
        return encoder;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (isLeaving) {
            ignore(message);
        } else if (isBusy() || !waiting.isEmpty()) {
            waiting.add(message);
            sender.memory().charge(ClientMemory.sizeOf(message));
            read(false);
        } else {
            take(message);
        }
    }

    /** Requests are served one at a time, and none while earlier responses are unread. */
    private boolean isBusy() {
        return requestEnded && (exchange != null || !channel.isWritable());
    }

    /** Discards anything after the last served request (RFC 9112, 9.6). */
    private void ignore(Object message) {
        ReferenceCountUtil.release(message);
        if (!requestEnded && message instanceof LastHttpContent) {
            requestEnded = true;
            closeWhenSent();
        }
    }

    private void take(Object message) {
        if (message instanceof HttpRequest head) {
            begin(head);
        }
        if (message instanceof HttpContent part) {
            content(part);
        } else if (!(message instanceof HttpRequest)) {
            ReferenceCountUtil.release(message);
        }
    }

    private void begin(HttpRequest head) {
        deadline.clear();
        requestEnded = false;
        Exchange begun = sender.exchange(this, head);
        persistent = begun.isUnderstood() && HttpUtil.isKeepAlive(head) && !loop.isDraining();
        exchange = begun;
        begun.begin();
    }

    private void content(HttpContent part) {
        if (part instanceof LastHttpContent last) {
            Trailers.clean(last);
            requestEnded = true;
        } else {
            requestEnded = false;
        }
        if (exchange == null) {
            part.release();
            return;
        }
        Throwable problem = part.decoderResult().cause();
        if (problem != null) {
            part.release();
            persistent = false;
            exchange.reply(RequestRules.bad(String.valueOf(problem.getMessage())));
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
        if (!channel.isWritable()) {
            return;
        }
        if (exchange != null) {
            exchange.clientWritable();
        } else if (!isLeaving) {
            takeWaiting();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event != Farewell.INSTANCE) {
            context.fireUserEventTriggered(event);
        } else if (exchange == null && requestEnded) {
            closeWhenSent();
        } else {
            persistent = false;
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        isLeaving = true;
        Exchange left = exchange;
        exchange = null;
        if (left != null) {
            left.clientLeft();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        channel.close();
    }

    /** Reading is paused while requests are queued. */
    @Override
    public void read(boolean on) {
        boolean more = on && waiting.isEmpty();
        if (channel.config().isAutoRead() != more) {
            channel.config().setAutoRead(more);
        }
    }

    @Override
    public boolean isReading() {
        return channel.config().isAutoRead();
    }

    @Override
    public boolean isWritable() {
        return channel.isWritable();
    }

    @Override
    public void write(HttpContent part) {
        send(part);
    }

    private void send(Object message) {
        channel.write(message, channel.voidPromise());
    }

    @Override
    public void flush() {
        channel.flush();
    }

    @Override
    public void interim(Request request, HttpResponse head) {
        if (request.message().protocolVersion().equals(HttpVersion.HTTP_1_1)) {
            channel.writeAndFlush(new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1,
                    head.status(),
                    Unpooled.EMPTY_BUFFER,
                    head.headers(),
                    EmptyHttpHeaders.INSTANCE));
        }
    }

    @Override
    public void respond(Request request, HttpResponse head) {
        frame(request, head);
        send(head);
    }

    /** Chooses a response framing that this client supports. */
    private void frame(Request request, HttpResponse head) {
        encoder.responding(request.method());
        boolean isNew = request.message().protocolVersion().equals(HttpVersion.HTTP_1_1);
        HttpHeaders headers = head.headers();
        head.setProtocolVersion(HttpVersion.HTTP_1_1);
        if (head.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS)) {
            return;
        }
        if (!headers.contains(HttpHeaderNames.CONTENT_LENGTH) && !encoder.isWithoutBody(head)) {
            HttpUtil.setTransferEncodingChunked(head, isNew);
            persistent &= isNew;
        }
        if (!persistent) {
            headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        } else if (!isNew) {
            headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
        }
    }

    @Override
    public void last(Request request, LastHttpContent part) {
        // A full response was already written with its headers.
        responded(request, part instanceof HttpResponse ? null : part);
    }

    @Override
    public void reply(Request request, FullHttpResponse response) {
        // After an early response the client may or may not send the rest, so the start of the next request is unknown.
        persistent &= isAllThere(request);
        frame(request, response);
        responded(request, response);
    }

    /** The end of a request without a body may be unconsumed, but it has arrived. */
    private boolean isAllThere(Request request) {
        return requestEnded || !RequestRules.hasBody(request.headers());
    }

    /** @param last the end of the response, if it is still to be written */
    private void responded(Request request, @Nullable Object last) {
        persistent &= isAllThere(request);
        if (last != null) {
            send(last);
        }
        flush();
        exchange = null;
        if (persistent) {
            deadline.in(loop.snapshot().http().keepAlive());
            takeWaiting();
        } else {
            hangUp();
        }
    }

    private void hangUp() {
        isLeaving = true;
        deadline.in(loop.snapshot().http().linger());
        if (requestEnded) {
            closeWhenSent();
            return;
        }
        // Closing with unread bytes could destroy the response, so the rest of the request is read first.
        read(true);
        if (channel instanceof DuplexChannel duplex && channel.pipeline().get(SslHandler.class) == null) {
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> duplex.shutdownOutput());
        }
    }

    private void closeWhenSent() {
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    private void takeWaiting() {
        if (isTakingWaiting) {
            return;
        }
        isTakingWaiting = true;
        while (!waiting.isEmpty() && !isBusy() && !isLeaving) {
            Object message = waiting.remove();
            sender.memory().charge(-ClientMemory.sizeOf(message));
            take(message);
        }
        isTakingWaiting = false;
        if (exchange == null) {
            read(true);
        }
    }

    @Override
    public void abort() {
        exchange = null;
        isLeaving = true;
        channel.close();
    }

    /** The connection was closed or upgraded. */
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        deadline.stop();
        waiting.forEach(ReferenceCountUtil::release);
        waiting.clear();
    }

    @Override
    public Channel channel() {
        return channel;
    }
}
