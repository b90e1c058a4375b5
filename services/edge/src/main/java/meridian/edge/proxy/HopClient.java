package meridian.edge.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import java.util.Optional;
import meridian.base.NodeId;
import meridian.edge.cache.CacheRequest;
import meridian.edge.proxy.RequestHandler.Upstream;
import meridian.edge.request.Reply;
import meridian.edge.service.Service;
import meridian.net.TransportException;
import org.jspecify.annotations.Nullable;

/** Sends a request through the gateway of another node. If that one cannot serve it, it goes to the origin directly. */
final class HopClient implements RequestHandler {
    private final Exchange exchange;
    private final Service service;
    private final NodeId parent;
    private final @Nullable CacheRequest lookup;
    private final Tiers tiers;
    private long id;
    private boolean isOpen;
    private boolean isWaitingForClient;
    private boolean hasHead;

    /** @param lookup null unless the parent may use its cache */
    HopClient(Exchange exchange, Service service, NodeId parent, @Nullable CacheRequest lookup) {
        this.exchange = exchange;
        this.service = service;
        this.parent = parent;
        this.lookup = lookup;
        this.tiers = exchange.snapshot().tiers().orElseThrow();
    }

    /** Null if the request is to go directly. Only one that is sent at once can take this way: no streams or upgrades. */
    static @Nullable NodeId parentFor(Exchange exchange, Service service) {
        Optional<Tiers> tiers = exchange.snapshot().tiers();
        NodeId parent = tiers.isEmpty() ? null : tiers.get().parent(service);
        HttpHeaders headers = exchange.request().headers();
        return parent == null
                        || headers.contains(HttpHeaderNames.TRANSFER_ENCODING)
                        || headers.contains(HttpHeaderNames.UPGRADE)
                        || headers.contains(HttpHeaderNames.EXPECT)
                        || HttpUtil.getContentLength(exchange.request().message(), 0L)
                                > exchange.snapshot().http().keptBodyMax()
                ? null
                : parent;
    }

    @Override
    public void begin() {
        service.received(true);
        // An invalid rewrite is the client's error, and is reported before anything is sent.
        exchange.match().route().uri(exchange.request());
        exchange.prepareForOrigin(exchange.request());
        feed();
    }

    @Override
    public void feed() {
        exchange.client().read(true);
        if (!exchange.body().hasEnded()) {
            exchange.setTimeout(exchange.snapshot().http().bodyIdle());
            return;
        }
        id = tiers.open();
        isOpen = true;
        long purges = exchange.snapshot()
                .cache()
                .map(cache -> cache.progress().begun())
                .orElse(0L);
        call(new HopMessage.Open(
                id,
                tiers.window(),
                exchange.match().route().fingerprint(),
                service.name(),
                exchange.request(),
                exchange.body().toBytes(),
                lookup,
                purges));
    }

    /** The parent applies the service's timeouts, and each call has its own. */
    private void call(HopMessage message) {
        exchange.setTimeout(CacheHandler.WAIT_MAX);
        tiers.call(parent, message)
                .whenComplete((chunk, failure) -> exchange.loop().execute(() -> {
                    if (isOpen && failure == null) {
                        received(chunk);
                    } else if (isOpen) {
                        failed(message instanceof HopMessage.Open
                                && failure.getCause() instanceof TransportException e
                                && e.delivery() == TransportException.Delivery.NONE);
                    }
                }));
    }

    private void received(HopMessage.Chunk chunk) {
        HttpResponse head = chunk.head();
        if (head != null) {
            hasHead = true;
            exchange.respond(head);
        }
        ByteBuf data = Unpooled.wrappedBuffer(chunk.data().array());
        switch (chunk.next()) {
            case MORE -> {
                if (hasHead) {
                    exchange.respond(new DefaultHttpContent(data));
                    exchange.client().flush();
                }
                isWaitingForClient = true;
                exchange.setTimeout(service.config().timeouts().idle());
                if (exchange.client().isWritable()) {
                    clientWritable();
                }
            }
            case END -> {
                close();
                exchange.responseEnded(new DefaultLastHttpContent(data, chunk.trailers()));
            }
            case ABORT -> {
                if (hasHead) {
                    exchange.abort();
                } else {
                    failed(false);
                }
            }
            case REFUSED -> failed(true);
        }
    }

    @Override
    public void clientWritable() {
        if (isOpen && isWaitingForClient) {
            isWaitingForClient = false;
            call(new HopMessage.Read(id, tiers.window()));
        }
    }

    /** @param isUnhandled whether the request certainly has not reached an origin */
    private void failed(boolean isUnhandled) {
        leave();
        tiers.avoid(parent);
        if (!hasHead && (isUnhandled || Relay.isRepeatable(exchange))) {
            exchange.handleWith(new Relay(exchange, service));
        } else {
            exchange.reply(Reply.of(
                    HttpResponseStatus.BAD_GATEWAY,
                    "The service " + service.name() + " did not answer: the gateway of its region failed."));
        }
    }

    @Override
    public void timeUp() {
        exchange.reply(Reply.of(
                HttpResponseStatus.GATEWAY_TIMEOUT,
                "The service " + service.name() + " did not answer: it timed out."));
    }

    @Override
    public void leave() {
        if (isOpen) {
            close();
            tiers.call(parent, new HopMessage.Cancel(id));
        }
    }

    private void close() {
        if (isOpen) {
            isOpen = false;
            tiers.close();
        }
    }

    @Override
    public Upstream requested() {
        return new Upstream(service.name(), null, 1);
    }
}
