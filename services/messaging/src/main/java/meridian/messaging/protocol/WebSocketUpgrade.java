package meridian.messaging.protocol;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.server.FewHeaders;
import meridian.server.Tasks;

/** The HTTP handshake of a WebSocket connection (RFC 6455, section 4.2). */
final class WebSocketUpgrade extends SimpleChannelInboundHandler<HttpObject> {
    private static final String GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    /** What the decoder may hold of a request with many small headers. */
    private static final int REQUEST_BYTES = 16 << 10;

    private final Server server;
    private final Runnable upgraded;

    private WebSocketUpgrade(Server server, Runnable upgraded) {
        this.server = server;
        this.upgraded = upgraded;
    }

    static void install(Server server, Channel channel, Runnable upgraded) {
        HttpRequestDecoder decoder =
                new HttpRequestDecoder(new HttpDecoderConfig().setHeadersFactory(new FewHeaders())) {
                    @Override
                    public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
                        server.holdInput(channel, REQUEST_BYTES, false);
                        super.channelRead(context, bytes);
                    }
                };
        channel.pipeline().addLast(decoder, new WebSocketUpgrade(server, upgraded));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (!context.channel().isActive()) {
            return;
        }
        if (part instanceof HttpRequest request) {
            refusal(request)
                    .ifPresentOrElse(
                            status -> {
                                respond(context, status + "\r\nContent-Length: 0");
                                context.pipeline().firstContext().close();
                            },
                            () -> respond(
                                    context,
                                    "101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: "
                                            + accept(request)));
        } else if (part instanceof LastHttpContent) {
            server.releaseInput(context.channel());
            context.pipeline().addLast(new WebSocketFrames());
            upgraded.run();
            context.pipeline().remove(this).remove(HttpRequestDecoder.class);
        }
    }

    private Optional<String> refusal(HttpRequest request) {
        HttpHeaders headers = request.headers();
        if (request.decoderResult().isFailure()
                || !request.method().equals(HttpMethod.GET)
                || !headers.contains(HttpHeaderNames.SEC_WEBSOCKET_KEY)
                || !headers.contains(HttpHeaderNames.SEC_WEBSOCKET_VERSION, "13", false)) {
            return Optional.of("400 Bad Request");
        }
        // Browsers always send the origin. This port serves no pages, so even its own is not allowed: it may be DNS
        // rebinding.
        String origin = headers.get(HttpHeaderNames.ORIGIN);
        return Optional.of("403 Forbidden")
                .filter(_ -> origin != null && !server.broker.config().origins().contains(origin));
    }

    private static String accept(HttpRequest request) {
        return Base64.getEncoder()
                .encodeToString(Hashes.named("SHA-1")
                        .digest(Bytes.utf8(request.headers().get(HttpHeaderNames.SEC_WEBSOCKET_KEY) + GUID)
                                .array()));
    }

    private static void respond(ChannelHandlerContext context, String head) {
        context.writeAndFlush(Unpooled.copiedBuffer("HTTP/1.1 " + head + "\r\n\r\n", StandardCharsets.US_ASCII));
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        server.releaseInput(context.channel());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        context.close();
    }
}
