package meridian.edge.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import meridian.base.NodeId;
import meridian.edge.cache.CacheRequest;
import meridian.edge.cache.Fill;
import meridian.edge.request.Request;
import meridian.edge.route.Action;
import meridian.edge.service.Service;

/** Runs the request of a {@link Fill} as an exchange of its own, so that it outlives the client that caused it. */
final class Subrequest extends InternalClient {
    private final Fill fill;
    private final boolean isToService;
    private final Exchange exchange;

    private Subrequest(Fill fill, Exchange cause, Action action, Request original) {
        this.fill = fill;
        this.isToService = action instanceof Action.ToService;
        LoopContext loop = cause.loop();
        HttpHeaders headers = fill.start(() -> loop.execute(this::onDemand));
        Request request = new Request(
                new DefaultHttpRequest(
                        HttpVersion.HTTP_1_1, HttpMethod.GET, original.target().uri(), headers),
                original.target(),
                original.client(),
                original.listener(),
                loop.deadlines().now());
        this.exchange = new Exchange(Exchange.Source.CACHE, this, loop, cause.snapshot(), request, cause.match());
    }

    /** @param original the request of {@code cause}, as it is keyed */
    static Exchange start(Fill fill, Exchange cause, Action action, Request original, CacheRequest lookup) {
        Exchange exchange = new Subrequest(fill, cause, action, original).exchange;
        exchange.content(LastHttpContent.EMPTY_LAST_CONTENT);
        // A request passes at most one other gateway.
        if (action instanceof Action.ToService(String name) && cause.source() == Exchange.Source.CLIENT) {
            Service service = cause.snapshot().service(name);
            NodeId parent = cause.snapshot()
                    .tiers()
                    .map(tiers -> tiers.parent(service, lookup.key().url()))
                    .orElse(null);
            if (parent != null) {
                exchange.handleWith(new HopClient(exchange, service, parent, lookup));
                return exchange;
            }
        }
        exchange.forward(action);
        return exchange;
    }

    private void onDemand() {
        if (exchange.isOver()) {
            return;
        }
        if (fill.isAbandoned()) {
            exchange.clientLeft();
            fill.onFailure();
        } else if (fill.isWritable()) {
            exchange.clientWritable();
        }
    }

    @Override
    void head(HttpResponse head, boolean isLocal) {
        // Files are served by the gateway itself, so its responses are the origin's.
        fill.onHead(head.status(), head.headers(), isLocal && isToService);
    }

    @Override
    void content(ByteBuf data) {
        fill.onContent(data);
    }

    @Override
    public void flush() {
        fill.flush();
        if (fill.isAbandoned()) {
            exchange.loop().execute(this::onDemand);
        }
    }

    @Override
    void end(HttpHeaders trailers) {
        fill.onEnd(trailers);
    }

    @Override
    public void abort() {
        fill.onFailure();
    }

    @Override
    public boolean isWritable() {
        return fill.isWritable();
    }
}
