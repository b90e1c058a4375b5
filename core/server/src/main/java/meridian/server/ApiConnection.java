package meridian.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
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

/** One connection of an {@link ApiServer}. It serves one request at a time, and closes rather than queue another. */
final class ApiConnection extends SimpleChannelInboundHandler<HttpObject> {
    private static final Logger LOG = LoggerFactory.getLogger(ApiConnection.class);

    private static final int HEAD_BYTES_MAX = 8 << 10;

    /** The memory that the largest request head takes once it is parsed. */
    private static final int HEAD_COST = 32 << 10;

    private static final int LINGER_SECONDS = 2;

    private final Listener.Client client;
    private final Channel channel;
    private final boolean onLoopback;
    private final Limits limits;
    private final ApiServer.Handler handler;

    private @Nullable HttpRequest head;
    private ByteArrayOutputStream body = new ByteArrayOutputStream(0);

    /** From the end of a request until its response has been written. */
    private @Nullable CompletableFuture<AdminResponse> pending;

    /** Whether a part of a request has arrived. */
    private boolean receiving;

    private boolean closing;
    private long held;
    private ConnectionBuffers buffers;
    private volatile boolean authenticated;

    /** Shared by all connections of a server. */
    record Limits(int bodyBytesMax, ConnectionBuffers unauthenticated, ConnectionBuffers authenticated) {}

    ApiConnection(Listener.Client client, boolean onLoopback, Limits limits, ApiServer.Handler handler) {
        this.client = client;
        this.channel = client.channel();
        this.onLoopback = onLoopback;
        this.limits = limits;
        this.buffers = limits.unauthenticated;
        this.handler = handler;
    }

    /** The decoder that must precede this handler. */
    ChannelHandler decoder() {
        HttpDecoderConfig config = new HttpDecoderConfig()
                .setMaxInitialLineLength(HEAD_BYTES_MAX)
                .setMaxHeaderSize(HEAD_BYTES_MAX)
                .setHeadersFactory(new FewHeaders())
                .setTrailersFactory(new FewHeaders());
        return new HttpRequestDecoder(config) {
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
        if (bodyBytes > limits.bodyBytesMax) {
            reject(
                    HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE.code(),
                    "The request body exceeds " + limits.bodyBytesMax + " bytes.");
        }
        return !closing;
    }

    private void dispatch(HttpRequest complete) {
        AdminRequest request;
        try {
            request = AdminRequest.of(complete, Bytes.wrap(body.toByteArray()), client);
        } catch (IllegalArgumentException _) {
            reject(AdminResponse.BAD_REQUEST, "Malformed URL.");
            return;
        }
        head = null;
        body = new ByteArrayOutputStream(0);
        closing = !HttpUtil.isKeepAlive(complete) || complete.protocolVersion().equals(HttpVersion.HTTP_1_0);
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
            response.whenCompleteAsync((_, _) -> send(response, headersOnly), channel.eventLoop());
        }
    }

    private void send(CompletableFuture<AdminResponse> response, boolean headersOnly) {
        if (response.isCompletedExceptionally()) {
            channel.close();
            return;
        }
        hold(0);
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

    /** Closing at once would reset the connection while the client still sends, and lose the response. */
    private void reject(int status, String message) {
        closing = true;
        write(AdminResponse.text(status, message), false);
        channel.eventLoop().schedule(() -> channel.close(), LINGER_SECONDS, TimeUnit.SECONDS);
    }

    private ChannelFuture write(AdminResponse response, boolean headersOnly) {
        FullHttpResponse message = HttpResponder.whole(response);
        HttpUtil.setKeepAlive(message, !closing);
        return channel.writeAndFlush(headersOnly ? message.replace(Unpooled.EMPTY_BUFFER) : message);
    }

    private void hold(long bytes) {
        long next = channel.isActive() ? bytes : 0;
        if (next != held) {
            if (authenticated && buffers == limits.unauthenticated) {
                buffers.hold(channel, 0);
                buffers = limits.authenticated;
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
