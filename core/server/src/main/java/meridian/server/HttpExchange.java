package meridian.server;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Semaphore;
import meridian.base.Address;
import meridian.base.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the single request of a connection. Every connection is closed after its response, so requests cannot queue up
 * on it.
 */
final class HttpExchange extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpExchange.class);
    private static final String ALL_BELOW = "/*";

    private final Map<String, AdminHandler> pages;
    private final Listener.Client client;
    private final boolean onLoopback;
    private final Semaphore streams;
    private boolean requested;

    /**
     * @param onLoopback whether clients are unauthenticated because only this machine reaches the port
     * @param streams a permit for each streaming response
     */
    HttpExchange(Map<String, AdminHandler> pages, Listener.Client client, boolean onLoopback, Semaphore streams) {
        this.pages = pages;
        this.client = client;
        this.onLoopback = onLoopback;
        this.streams = streams;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (requested) {
            return;
        }
        requested = true;
        client.slot().requested();
        HttpResponder responder = new HttpResponder(context, streams);
        if (request.decoderResult().isFailure()) {
            responder.send(AdminResponse.text(AdminResponse.BAD_REQUEST, "This is not HTTP."));
        } else if (isFromAnotherSite(request.headers())) {
            responder.send(AdminResponse.text(AdminResponse.FORBIDDEN, "Cross-site requests are not allowed."));
        } else {
            respond(context.channel(), responder, request);
        }
    }

    private void respond(Channel channel, HttpResponder responder, FullHttpRequest request) {
        QueryStringDecoder uri = new QueryStringDecoder(request.uri());
        AdminHandler page = page(request.method() + " " + uri.path());
        if (page == null) {
            responder.send(nothingHere(uri.path()));
            return;
        }
        Map<String, String> headers = new HashMap<>();
        request.headers()
                .forEach(header -> headers.putIfAbsent(header.getKey().toLowerCase(Locale.ROOT), header.getValue()));
        AdminRequest question = new AdminRequest(
                request.method().name(),
                uri.path(),
                uri.rawQuery(),
                Bytes.wrap(ByteBufUtil.getBytes(request.content())),
                headers,
                address(channel),
                channel.pipeline().get(SslHandler.class) != null,
                client.certificateName());
        Thread.ofVirtual().name("http " + uri.path()).start(() -> responder.send(respond(page, question)));
    }

    private static String address(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote
                ? remote.getAddress().getHostAddress()
                : "";
    }

    private static AdminResponse respond(AdminHandler page, AdminRequest question) {
        try {
            return page.respond(question);
        } catch (RuntimeException e) {
            LOG.warn("{} failed", question.path(), e);
            return AdminResponse.text(AdminResponse.UNAVAILABLE, "It failed: " + e.getMessage());
        }
    }

    /**
     * A browser sends the origin of a cross-origin request, but not of a same-origin one. That host name may be
     * anything: its owner can point it to this machine (DNS rebinding). So without client certificates, only names that
     * cannot belong to others are accepted.
     */
    private boolean isFromAnotherSite(HttpHeaders headers) {
        String host = headers.get(HttpHeaderNames.HOST, "");
        String origin = headers.get(HttpHeaderNames.ORIGIN);
        boolean isForeignPage =
                origin != null && !origin.replaceFirst("^https?://", "").equalsIgnoreCase(host);
        return isForeignPage || isWithinAnotherPage(headers) || (onLoopback && !host.isEmpty() && !isThisMachine(host));
    }

    /** Embedded resources and frames come without an origin. Following a link to here is allowed. */
    private static boolean isWithinAnotherPage(HttpHeaders headers) {
        String site = headers.get("sec-fetch-site", "none");
        return site.endsWith("-site") && !headers.get("sec-fetch-mode", "").equals("navigate");
    }

    private static boolean isThisMachine(String host) {
        try {
            String name = Address.parse(host, 0).host();
            return name.equalsIgnoreCase("localhost") || name.equals("::1") || name.matches("127(\\.[0-9]{1,3}){3}");
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private @Nullable AdminHandler page(String request) {
        AdminHandler exact = pages.get(request);
        for (int end = request.lastIndexOf('/'); exact == null && end > 0; end = request.lastIndexOf('/', end - 1)) {
            exact = pages.get(request.substring(0, end) + ALL_BELOW);
        }
        return exact;
    }

    private AdminResponse nothingHere(String path) {
        boolean otherMethod = pages.keySet().stream().anyMatch(known -> known.endsWith(" " + path));
        return otherMethod
                ? AdminResponse.text(AdminResponse.METHOD_NOT_ALLOWED, "Method not allowed.")
                : AdminResponse.text(
                        AdminResponse.NOT_FOUND, "Not found. Available: " + String.join(", ", pages.keySet()));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException)) {
            LOG.debug("a connection to the admin port was closed: {}", cause.toString());
        }
        context.close();
    }
}
