package meridian.server;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Semaphore;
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
        } else if (CrossSite.isFromAnotherSite(request.headers(), onLoopback)) {
            responder.send(AdminResponse.text(AdminResponse.FORBIDDEN, "Cross-site requests are not allowed."));
        } else {
            respond(context, responder, request);
        }
    }

    private void respond(ChannelHandlerContext context, HttpResponder responder, FullHttpRequest request) {
        QueryStringDecoder uri = new QueryStringDecoder(request.uri());
        AdminHandler page = page(request.method() + " " + uri.path());
        if (page == null) {
            responder.send(nothingHere(uri.path()));
            return;
        }
        AdminRequest question = AdminRequest.of(request, Bytes.wrap(ByteBufUtil.getBytes(request.content())), client);
        Tasks.run(() -> responder.send(respond(page, question))).exceptionally(_ -> {
            context.close();
            return null;
        });
    }

    private static AdminResponse respond(AdminHandler page, AdminRequest question) {
        try {
            return page.respond(question);
        } catch (RuntimeException | Error e) {
            Tasks.failed("A request for " + question.path(), e);
            return AdminResponse.text(AdminResponse.UNAVAILABLE, "It failed: " + e.getMessage());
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
        Tasks.report(cause);
        if (!(cause instanceof IOException)) {
            LOG.debug("a connection to the admin port was closed: {}", cause.toString());
        }
        context.close();
    }
}
