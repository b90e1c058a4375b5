package meridian.edge.proxy;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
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
import meridian.edge.service.Choice;
import meridian.edge.service.AttemptOutcome;
import meridian.edge.service.RetryConfig.Hedge;
import meridian.edge.service.Service;
import meridian.edge.service.ServiceConfig;
import meridian.edge.telemetry.Entry.Result;
import org.jspecify.annotations.Nullable;

/**
 * Brings a request to a service: lets its endpoints try to answer until one answer will do. They try one after the other,
 * or several at once where the first takes long and the service wants that (a hedge).
 */
final class Relay implements RequestHandler {
    /** What may be done twice without harm (RFC 9110, 9.2.2). */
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

    /** Who is asked at the moment. They are only several once the whole request is there. */
    private final List<UpstreamAttempt> asked = new ArrayList<>(1);

    /** Who gave the answer that the client gets. */
    private @Nullable UpstreamAttempt answering;

    private boolean hasSwitched;
    private boolean isCopied;

    Relay(Exchange exchange, LoopContext loop, ConfigSnapshot snapshot, RouteMatch match, Service service) {
        this.exchange = exchange;
        this.loop = loop;
        this.snapshot = snapshot;
        this.match = match;
        this.service = service;
        this.isUpgrade = HopByHopHeaders.isUpgrade(exchange.request().headers());
        this.head = head(exchange.request());
    }

    /** What the origin gets to see. From here on the headers of the request are those that go on. */
    private HttpRequest head(Request request) {
        HttpHeaders headers = request.headers();
        String uri = match.route().uri(request);
        HopByHopHeaders.remove(headers, isUpgrade);
        snapshot.forwarded().tell(request, headers);
        snapshot.guard().introduce(request, headers);
        match.guard().introduce(request, headers);
        match.route().editRequest(request, headers);
        return new DefaultHttpRequest(HttpVersion.HTTP_1_1, request.method(), uri, headers);
    }

    HttpRequest head() {
        return head;
    }

    @Override
    public Asked asked() {
        return new Asked(service.name(), tried.isEmpty() ? null : tried.getLast(), attempts);
    }

    private ServiceConfig config() {
        return service.config();
    }

    void begin() {
        config().timeouts().whole().ifPresent(exchange::endWithin);
        config().retries().hedge().filter(_ -> isRepeatable()).ifPresent(this::hedgeLater);
        ask();
    }

    private void ask() {
        switch (service.choose(exchange.request(), tried)) {
            case Choice.None(Reply reply) -> {
                if (asked.isEmpty()) {
                    exchange.reply(reply);
                }
            }
            case Attempt attempt -> {
                attempts++;
                tried.add(attempt.endpoint());
                UpstreamAttempt next = new UpstreamAttempt(this, attempt);
                asked.add(next);
                if (asked.size() == 1) {
                    exchange.setTimeout(config().timeouts().connect());
                }
                loop.origins().take(service, attempt.endpoint(), next);
            }
        }
    }

    private void hedgeLater(Hedge hedge) {
        loop.schedule(hedge.after(), () -> {
            if (answering == null && !exchange.isOver() && exchange.body().hasEnded() && mayAskAnother()) {
                ask();
                if (attempts <= hedge.extraMax()) {
                    hedgeLater(hedge);
                }
            }
        });
    }

    /** Another try is ready for the request. */
    void connected(OriginSide origin) {
        if (asked.size() == 1) {
            exchange.body().rewind();
            feed();
        } else {
            exchange.body().copy().forEach(origin::write);
            sent();
        }
        origin.flush();
    }

    private @Nullable OriginSide origin() {
        if (answering != null) {
            return answering.origin();
        }
        return asked.isEmpty() ? null : asked.getFirst().origin();
    }

    /** Gives the origin what there is of the body, and lets the client send no more than the origin takes. */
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
            // Once it is answered, each side may wait for the other to say something.
            exchange.setTimeout(
                    answering == null
                            ? snapshot.http().bodyIdle()
                            : config().timeouts().idle());
        }
    }

    /** An origin has the whole request. */
    private void sent() {
        exchange.setTimeout(config().timeouts().answer());
        match.route().mirror(exchange.request()).ifPresent(this::copyTo);
    }

    /** Not of a request for another protocol: nobody could speak that with whoever gets the copy. */
    private void copyTo(String mirror) {
        if (!isCopied && !isUpgrade && exchange.body().isWhole()) {
            isCopied = true;
            Service other = snapshot.service(mirror);
            Duration timeout = other.config().timeouts().answer();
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

    /** An origin answers. Unless another one may do better, the client gets this. */
    void answered(UpstreamAttempt by, HttpResponse answer) {
        boolean isPoor = config().retries().statuses().contains(answer.status().code());
        if (isPoor && isRepeatable() && (asked.size() > 1 || mayAskAnother())) {
            by.abandon(AttemptOutcome.COMPLETE);
            asked.remove(by);
            askIfNobodyIs();
            return;
        }
        answering = by;
        asked.remove(by);
        asked.forEach(rival -> rival.abandon(AttemptOutcome.CLIENT_LEFT));
        asked.clear();
        exchange.setTimeout(config().timeouts().idle());
        hasSwitched = isUpgrade && answer.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS);
        HopByHopHeaders.remove(answer.headers(), hasSwitched);
        exchange.answer(answer);
    }

    /** May the origin do what is asked though another one may have done it? */
    private boolean isRepeatable() {
        return IDEMPOTENT.contains(exchange.request().method())
                && match.route().config().retries();
    }

    private boolean mayAskAnother() {
        return exchange.body().isWhole()
                && !exchange.isLate()
                && attempts < config().retries().attemptsMax()
                && service.mayRetry();
    }

    private void askIfNobodyIs() {
        if (asked.isEmpty()) {
            // Now, as what was sent already is not kept if too much comes before the next one is connected.
            exchange.body().rewind();
            ask();
        }
    }

    void answer(HttpContent part) {
        exchange.answer(part);
        exchange.setTimeout(config().timeouts().idle());
        OriginSide origin = origin();
        if (origin != null && !exchange.client().isWritable()) {
            origin.read(false);
        }
    }

    void flushAnswer() {
        exchange.client().flush();
    }

    /** @param origin free for another request, if this one was sent to its end */
    void answerOver(LastHttpContent part, OriginSide origin) {
        if (exchange.body().hasEnded()) {
            loop.origins().give(origin);
        } else {
            origin.abandon();
        }
        exchange.answerOver(part);
    }

    /** After the last head both sides speak something else on their connections. */
    boolean hasSwitched() {
        return hasSwitched;
    }

    void tunnel(UpstreamAttempt by, OriginSide origin) {
        exchange.client().flush();
        Tunnel.dig(
                exchange.client().channel(),
                origin.channel(),
                () -> exchange.setTimeout(config().timeouts().idle()),
                () -> {
                    by.end(AttemptOutcome.COMPLETE);
                    exchange.over(Result.COMPLETE);
                });
    }

    /** @param isStale had the origin answered others on this connection? Then it may just have closed it for its age. */
    void broken(UpstreamAttempt by, String why, boolean isStale) {
        if (isStale && answering == null && isRepeatable() && exchange.body().isWhole()) {
            attempts--;
        }
        failed(by, AttemptOutcome.BROKEN, why);
    }

    void failed(UpstreamAttempt by, AttemptOutcome ending, String why) {
        asked.remove(by);
        if (answering != null) {
            exchange.abort();
            return;
        }
        // Nobody can have acted where nobody could be reached.
        boolean mayBeRepeated = ending == AttemptOutcome.CONNECT_FAILED || isRepeatable();
        if (!asked.isEmpty() || (mayBeRepeated && mayAskAnother())) {
            askIfNobodyIs();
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
        if (answering != null) {
            exchange.abort();
            return;
        }
        List<UpstreamAttempt> late = List.copyOf(asked);
        boolean isSent = late.stream().anyMatch(each -> each.origin() != null);
        AttemptOutcome ending = isSent ? AttemptOutcome.TIMED_OUT : AttemptOutcome.CONNECT_FAILED;
        late.forEach(each -> each.abandon(ending));
        asked.clear();
        failed(late.getLast(), ending, "its time was up");
    }

    /** The client needs no answer from there any more. */
    @Override
    public void leave() {
        if (answering != null) {
            answering.abandon(AttemptOutcome.CLIENT_LEFT);
        }
        asked.forEach(each -> each.abandon(AttemptOutcome.CLIENT_LEFT));
        asked.clear();
    }
}
