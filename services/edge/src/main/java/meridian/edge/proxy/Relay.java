package meridian.edge.proxy;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import meridian.edge.balance.Endpoint;
import meridian.edge.http.HopByHopHeaders;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import meridian.edge.service.Attempt;
import meridian.edge.service.AttemptOutcome;
import meridian.edge.service.Choice;
import meridian.edge.service.RetryConfig.Hedge;
import meridian.edge.service.Service;
import meridian.edge.service.ServiceConfig;
import meridian.edge.telemetry.Entry.Result;
import org.jspecify.annotations.Nullable;

/**
 * Proxies a request to a service, with retries until a response is acceptable. Attempts are sequential, or concurrent
 * if the first is slow and the service hedges.
 */
final class Relay implements RequestHandler {
    /** Idempotent methods (RFC 9110, 9.2.2). */
    private static final Set<HttpMethod> IDEMPOTENT = Set.of(
            HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS, HttpMethod.TRACE, HttpMethod.PUT, HttpMethod.DELETE);

    private final Exchange exchange;
    private final LoopContext loop;
    private final ConfigSnapshot snapshot;
    private final RouteMatch match;
    private final Service service;
    private final boolean isUpgrade;
    private final HttpRequest head;
    private final List<Endpoint> tried = new ArrayList<>(1);
    private int attempts;

    /** Attempts in flight. There are several only once the whole request has arrived. */
    private final List<UpstreamAttempt> requested = new ArrayList<>(1);

    /** The attempt whose response the client gets. */
    private @Nullable UpstreamAttempt responding;

    /** Resumes the request while it waits for the service's first endpoint. */
    private @Nullable Runnable held;

    private boolean hasSwitched;
    private boolean isWebSocket;
    private boolean isCopied;

    Relay(Exchange exchange, Service service) {
        this.exchange = exchange;
        this.loop = exchange.loop();
        this.snapshot = exchange.snapshot();
        this.match = exchange.match();
        this.service = service;
        this.isUpgrade = HopByHopHeaders.isUpgrade(exchange.request().headers());
        this.head = head(exchange.request());
    }

    private HttpRequest head(Request request) {
        String uri = match.route().uri(request);
        exchange.prepareForOrigin(request);
        return new DefaultHttpRequest(HttpVersion.HTTP_1_1, request.method(), uri, request.headers());
    }

    HttpRequest head() {
        return head;
    }

    @Override
    public Upstream requested() {
        return new Upstream(service.name(), tried.isEmpty() ? null : tried.getLast(), attempts);
    }

    private ServiceConfig config() {
        return service.config();
    }

    @Override
    public void begin() {
        service.received(false);
        config().timeouts().whole().ifPresent(exchange::endWithin);
        config().retries().hedge().filter(_ -> isRepeatable()).ifPresent(this::hedgeLater);
        request();
    }

    private void request() {
        switch (service.choose(exchange.request(), tried)) {
            case Choice.None(Reply reply, boolean isEmpty) -> {
                if (requested.isEmpty() && !(isEmpty && hold())) {
                    exchange.reply(reply);
                }
            }
            case Attempt attempt -> {
                attempts++;
                tried.add(attempt.endpoint());
                UpstreamAttempt next = new UpstreamAttempt(this, attempt);
                requested.add(next);
                if (requested.size() == 1) {
                    exchange.setTimeout(config().timeouts().connect());
                }
                loop.origins().take(service, attempt.endpoint(), next);
            }
        }
    }

    private boolean hold() {
        held = () -> loop.execute(() -> {
            held = null;
            if (!exchange.isOver()) {
                request();
            }
        });
        exchange.setTimeout(config().hold().timeout());
        return service.hold(held);
    }

    private void hedgeLater(Hedge hedge) {
        loop.schedule(hedge.after(), () -> {
            if (responding == null
                    && held == null
                    && !exchange.isOver()
                    && exchange.body().hasEnded()
                    && mayRetry()) {
                request();
                if (attempts <= hedge.extraMax()) {
                    hedgeLater(hedge);
                }
            }
        });
    }

    /** An attempt has connected. */
    void connected(OriginSide origin) {
        if (requested.size() == 1) {
            exchange.body().rewind();
            feed();
        } else {
            exchange.body().copy().forEach(origin::write);
            sent();
        }
        origin.flush();
    }

    private @Nullable OriginSide origin() {
        if (responding != null) {
            return responding.origin();
        }
        return requested.isEmpty() ? null : requested.getFirst().origin();
    }

    /** Sends the available body to the origin, with back-pressure on the client. */
    @Override
    public void feed() {
        RequestBody body = exchange.body();
        OriginSide origin = origin();
        if (origin == null) {
            exchange.client().read(body.hasEnded());
            return;
        }
        body.sendTo(origin);
        exchange.client().read(body.hasEnded() || origin.isWritable());
        if (body.hasEnded()) {
            origin.flush();
            sent();
        } else {
            // Once the response has started, either side may wait for the other.
            exchange.setTimeout(
                    responding == null
                            ? snapshot.http().bodyIdle()
                            : config().timeouts().idle());
        }
    }

    /** An origin has received the whole request. */
    private void sent() {
        exchange.setTimeout(config().timeouts().response());
        match.route().mirror(exchange.request()).ifPresent(this::copyTo);
    }

    /** Upgrade requests are not mirrored: no client could speak the new protocol with the mirror. */
    private void copyTo(String mirror) {
        if (!isCopied && !isUpgrade && exchange.body().isWhole()) {
            isCopied = true;
            Service other = snapshot.service(mirror);
            Duration timeout = other.config().timeouts().response();
            if (other.choose(exchange.request(), List.of()) instanceof Attempt attempt) {
                loop.origins()
                        .take(
                                other,
                                attempt.endpoint(),
                                new MirroredRequest(head, exchange.body().copy(), attempt, loop, timeout));
            }
        }
    }

    @Override
    public void flush() {
        OriginSide origin = origin();
        if (origin != null) {
            origin.flush();
        }
    }

    void originWritable() {
        exchange.client().read(true);
    }

    @Override
    public void clientWritable() {
        OriginSide origin = origin();
        if (origin != null) {
            origin.read(true);
        }
    }

    void interim(HttpResponse interim) {
        HopByHopHeaders.remove(interim.headers(), false);
        exchange.client().interim(exchange.request(), interim);
    }

    /** An origin responded. The client gets this response unless the request is retried. */
    void responded(UpstreamAttempt by, HttpResponse response) {
        boolean isPoor =
                config().retries().statuses().contains(response.status().code());
        if (isPoor && isRepeatable() && (requested.size() > 1 || mayRetry())) {
            by.abandon(AttemptOutcome.COMPLETE);
            requested.remove(by);
            connectIfIdle();
            return;
        }
        responding = by;
        requested.remove(by);
        requested.forEach(rival -> rival.abandon(AttemptOutcome.CLIENT_LEFT));
        requested.clear();
        exchange.setTimeout(config().timeouts().idle());
        hasSwitched = isUpgrade && response.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS);
        isWebSocket = hasSwitched && response.headers().contains(HttpHeaderNames.UPGRADE, "websocket", true);
        HopByHopHeaders.remove(response.headers(), hasSwitched);
        exchange.respond(response);
    }

    private boolean isRepeatable() {
        return isRepeatable(exchange);
    }

    /** Whether the request is safe to repeat although an origin may have processed it. */
    static boolean isRepeatable(Exchange exchange) {
        return IDEMPOTENT.contains(exchange.request().method())
                && exchange.match().route().config().retries();
    }

    private boolean mayRetry() {
        return exchange.body().isWhole()
                && !exchange.isLate()
                && attempts < config().retries().attemptsMax()
                && service.mayRetry();
    }

    private void connectIfIdle() {
        if (requested.isEmpty()) {
            // Rewind now: sent parts are dropped if too much arrives before the next attempt connects.
            exchange.body().rewind();
            request();
        }
    }

    void respond(HttpContent part) {
        exchange.respond(part);
        exchange.setTimeout(config().timeouts().idle());
        OriginSide origin = origin();
        if (origin != null && !exchange.client().isWritable()) {
            origin.read(false);
        }
    }

    void flushResponse() {
        exchange.client().flush();
    }

    /** @param origin reusable if this request was sent completely */
    void responseEnded(LastHttpContent part, OriginSide origin) {
        if (exchange.body().hasEnded()) {
            loop.origins().give(origin);
        } else {
            origin.abandon();
        }
        exchange.responseEnded(part);
    }

    /** Whether the final response switched protocols. */
    boolean hasSwitched() {
        return hasSwitched;
    }

    void tunnel(UpstreamAttempt by, OriginSide origin) {
        exchange.client().flush();
        if (isWebSocket) {
            exchange.client().channel().pipeline().addLast(new WebSocketCloser());
        }
        Tunnel.open(
                exchange.client().channel(),
                origin.channel(),
                () -> exchange.setTimeout(config().timeouts().idle()),
                () -> {
                    by.end(AttemptOutcome.COMPLETE);
                    exchange.over(Result.COMPLETE);
                });
    }

    /** @param isStale whether the connection was reused; the origin may just have closed it as idle */
    void broken(UpstreamAttempt by, String why, boolean isStale) {
        if (isStale && responding == null && isRepeatable() && exchange.body().isWhole()) {
            attempts--;
        }
        failed(by, AttemptOutcome.BROKEN, why);
    }

    void failed(UpstreamAttempt by, AttemptOutcome ending, String why) {
        requested.remove(by);
        if (responding != null) {
            exchange.abort();
            return;
        }
        // A request cannot have been processed if the connect failed.
        boolean mayBeRepeated = ending == AttemptOutcome.CONNECT_FAILED || isRepeatable();
        if (!requested.isEmpty() || (mayBeRepeated && mayRetry())) {
            connectIfIdle();
        } else {
            exchange.reply(Reply.of(
                    ending == AttemptOutcome.TIMED_OUT || exchange.isLate()
                            ? HttpResponseStatus.GATEWAY_TIMEOUT
                            : HttpResponseStatus.BAD_GATEWAY,
                    "The service " + service.name() + " did not answer: " + why + "."));
        }
    }

    @Override
    public void timeUp() {
        if (held != null) {
            exchange.reply(Reply.of(
                            HttpResponseStatus.SERVICE_UNAVAILABLE,
                            "No instance of the service " + service.name() + " has started in time: try again soon.")
                    .with(HttpHeaderNames.RETRY_AFTER, 1));
            return;
        }
        if (responding != null) {
            exchange.abort();
            return;
        }
        List<UpstreamAttempt> late = List.copyOf(requested);
        boolean isSent = late.stream().anyMatch(each -> each.origin() != null);
        AttemptOutcome ending = isSent ? AttemptOutcome.TIMED_OUT : AttemptOutcome.CONNECT_FAILED;
        late.forEach(each -> each.abandon(ending));
        requested.clear();
        failed(late.getLast(), ending, "it timed out");
    }

    /** The client no longer needs a response. */
    @Override
    public void leave() {
        if (held != null) {
            service.cancelHold(held);
        }
        if (responding != null) {
            responding.abandon(AttemptOutcome.CLIENT_LEFT);
        }
        requested.forEach(each -> each.abandon(AttemptOutcome.CLIENT_LEFT));
        requested.clear();
    }
}
