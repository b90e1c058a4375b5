package meridian.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import meridian.base.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connection of an {@link HttpServer}. It serves one request at a time, and closes rather than queue another. */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

    private static final int HEAD_BYTES_MAX = 8 << 10;

    /** The memory that the largest request head takes once it is parsed. */
    private static final int HEAD_COST = 32 << 10;

    private static final int LINGER_SECONDS = 2;

    /** A client that reads nothing of a stream for this long is considered gone. */
    private static final int READER_SECONDS_MAX = 30;

    private final Listener.Client client;
    private final Channel channel;
    private final boolean onLoopback;
    private final HttpServer.Limits limits;
    private final HttpServer.Handler handler;

    private @Nullable HttpRequest head;
    private ByteArrayOutputStream body = new ByteArrayOutputStream(0);

    /** It is set from the end of a request until its response has been written. */
    private @Nullable CompletableFuture<?> pending;

    /** Whether a part of a request has arrived. */
    private boolean receiving;

    private boolean closing;
    private long held;
    private ConnectionBuffers buffers;
    private volatile boolean authenticated;

    HttpConnection(Listener.Client client, boolean onLoopback, HttpServer.Limits limits, HttpServer.Handler handler) {
        this.client = client;
        this.channel = client.channel();
        this.onLoopback = onLoopback;
        this.limits = limits;
        this.buffers = limits.unauthenticated();
        this.handler = handler;
    }

    /** The decoder that must precede this handler. */
    ChannelHandler decoder() {
        return new HttpRequestDecoder(FewHeaders.decoderConfig(HEAD_BYTES_MAX)) {
            @Override
            protected void decode(ChannelHandlerContext context, ByteBuf input, List<Object> out) throws Exception {
                receiving = true;
                super.decode(context, input, out);
            }
        };
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        receiving = !(part instanceof LastHttpContent);
        closing |= pending != null;
        if (closing) {
            if (pending == null && !receiving) {
                // A rejected request has ended.
                channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            }
            return;
        }
        if (part.decoderResult().isFailure()) {
            reject(AdminResponse.BAD_REQUEST, "Malformed request.");
        } else if (part instanceof HttpRequest request) {
            begin(request);
        } else if (part instanceof HttpContent content
                && head != null
                && fits((long) body.size() + content.content().readableBytes())) {
            body.writeBytes(ByteBufUtil.getBytes(content.content()));
            if (!receiving) {
                dispatch(head);
            }
        }
    }

    private void begin(HttpRequest request) {
        head = request;
        if (CrossSite.isFromAnotherSite(request.headers(), onLoopback)) {
            reject(AdminResponse.FORBIDDEN, "Cross-site requests are not allowed.");
        } else if (fits(HttpUtil.getContentLength(request, 0L)) && HttpUtil.is100ContinueExpected(request)) {
            channel.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
    }

    private boolean fits(long bodyBytes) {
        if (bodyBytes > limits.bodyBytesMax()) {
            // Terraform and OpenTofu split their state only if the message contains "too large".
            reject(
                    HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE.code(),
                    "The request body is too large: it exceeds " + limits.bodyBytesMax() + " bytes.");
        }
        return !closing;
    }

    private void dispatch(HttpRequest complete) {
        AdminRequest request;
        try {
            request = AdminRequest.of(complete, Bytes.wrap(body.toByteArray()), client);
        } catch (IllegalArgumentException | Refusal _) {
            reject(AdminResponse.BAD_REQUEST, "Malformed URL.");
            return;
        }
        head = null;
        body = new ByteArrayOutputStream(0);
        closing = !limits.keepAlive()
                || !HttpUtil.isKeepAlive(complete)
                || complete.protocolVersion().equals(HttpVersion.HTTP_1_0);
        boolean headersOnly = complete.method().equals(HttpMethod.HEAD);
        CompletableFuture<AdminResponse> response = handler.handle(request, () -> {
            authenticated = true;
            client.slot().requested();
        });
        pending = response;
        if (response.isDone()) {
            send(response, headersOnly);
        } else {
            hold(request.size());
            response.whenCompleteAsync(
                    (_, _) -> {
                        try {
                            send(response, headersOnly);
                        } catch (RuntimeException e) {
                            channel.pipeline().fireExceptionCaught(e);
                        }
                    },
                    channel.eventLoop());
        }
    }

    private void send(CompletableFuture<AdminResponse> response, boolean headersOnly) {
        if (response.isCompletedExceptionally()) {
            channel.close();
            return;
        }
        hold(0);
        if (response.join().stream().isPresent()) {
            startStream(response.join());
            return;
        }
        ChannelFuture written = write(response.join(), headersOnly);
        if (!written.isDone()) {
            hold(response.join().body().length());
        }
        written.addListener(_ -> {
            pending = null;
            hold(0);
            if (closing) {
                channel.close();
            }
        });
    }

    /** A stream has no length, so it ends with its connection. */
    private void startStream(AdminResponse response) {
        if (!limits.streams().tryAcquire()) {
            reject(AdminResponse.UNAVAILABLE, "Too many open event streams.");
            return;
        }
        closing = true;
        channel.write(describe(response, new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK)));
        // Only a copy may be canceled: a task that never ran would not release its permit.
        pending = Tasks.run(() -> stream(response)).copy();
    }

    private void stream(AdminResponse response) {
        Thread writer = Thread.currentThread();
        try {
            channel.closeFuture().addListener(_ -> writer.interrupt());
            writePart(response.body());
            response.stream().orElseThrow().write(this::writePart);
        } catch (InterruptedException _) {
            // The client is gone.
        } catch (RuntimeException e) {
            LOG.warn("A stream was aborted", e);
        } finally {
            limits.streams().release();
            channel.close();
        }
    }

    private void writePart(Bytes part) throws InterruptedException {
        ChannelFuture written = channel.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(part.array())));
        if (!written.await(READER_SECONDS_MAX, TimeUnit.SECONDS) || !written.isSuccess()) {
            throw new InterruptedException("the client is not reading");
        }
    }

    /** Closing at once would reset the connection while the client still sends, and lose the response. */
    private void reject(int status, String message) {
        closing = true;
        write(AdminResponse.text(status, message), false);
        channel.eventLoop().schedule(() -> channel.close(), LINGER_SECONDS, TimeUnit.SECONDS);
    }

    private ChannelFuture write(AdminResponse response, boolean headersOnly) {
        ByteBuf content = headersOnly
                ? Unpooled.EMPTY_BUFFER
                : Unpooled.wrappedBuffer(response.body().array());
        HttpResponse message =
                describe(response, new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK, content));
        HttpUtil.setContentLength(message, response.body().length());
        return channel.writeAndFlush(message);
    }

    /** Copies the status and the headers, and forbids browsers to guess the content's type or to pass it to another site. */
    private HttpResponse describe(AdminResponse response, HttpResponse message) {
        message.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, response.contentType())
                .set("x-content-type-options", "nosniff")
                .set("cross-origin-resource-policy", "same-origin");
        response.headers().forEach(message.headers()::set);
        HttpUtil.setKeepAlive(message, !closing);
        return message.setStatus(HttpResponseStatus.valueOf(response.status()));
    }

    private void hold(long bytes) {
        long next = channel.isActive() ? bytes : 0;
        if (next != held) {
            if (authenticated && buffers == limits.unauthenticated()) {
                buffers.hold(channel, 0);
                buffers = limits.authenticated();
            }
            held = next;
            buffers.hold(channel, next);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (receiving) {
            hold(Math.max(held, HEAD_COST + 2L * body.size()));
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent && (pending == null || pending.isDone())) {
            channel.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        hold(0);
        if (pending != null) {
            pending.cancel(false);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        LOG.debug("Closing the connection from {}", channel.remoteAddress(), cause);
        channel.close();
    }
}
