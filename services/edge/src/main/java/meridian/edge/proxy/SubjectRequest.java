package meridian.edge.proxy;

import static meridian.server.Refusal.Code.INVALID;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.component.Header;
import meridian.component.Subjects;
import meridian.edge.http.HopByHopHeaders;
import meridian.edge.request.Reply;
import meridian.server.Refusal;

/** Sends an HTTP request as a request on a NATS subject, and responds with the first reply. */
final class SubjectRequest implements RequestHandler {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String STATUS = "Http-Status";

    private final Exchange exchange;
    private final String subject;
    private final String uri;
    private Optional<CompletableFuture<?>> sent = Optional.empty();

    SubjectRequest(Exchange exchange, String subject) {
        this.exchange = exchange;
        this.subject = subject;
        this.uri = exchange.match().route().uri(exchange.request());
    }

    @Override
    public void begin() {
        if (HttpUtil.is100ContinueExpected(exchange.request().message())) {
            exchange.client()
                    .interim(
                            exchange.request(),
                            new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
            exchange.client().flush();
        }
        exchange.prepareForOrigin(exchange.request());
        exchange.endWithin(TIMEOUT);
        exchange.setTimeout(exchange.match().route().config().timeout().orElse(TIMEOUT));
        feed();
    }

    @Override
    public void feed() {
        exchange.client().read(true);
        if (!exchange.body().isWhole()) {
            exchange.reply(Reply.of(
                    HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                    "The body of the request exceeds http.kept-body-max."));
        } else if (exchange.body().hasEnded() && sent.isEmpty()) {
            List<Header> headers = exchange
                    .request()
                    .headers()
                    .copy()
                    .set("Http-Method", exchange.request().method().name())
                    .set("Http-Uri", uri)
                    .entries()
                    .stream()
                    .map(each -> new Header(each.getKey(), each.getValue()))
                    .toList();
            var response = exchange.snapshot()
                    .subjects()
                    .orElseThrow()
                    .request(subject, headers, exchange.body().toBytes());
            sent = Optional.of(response);
            response.handle((reply, error) -> error == null ? toReply(reply) : refusal(error))
                    .thenAccept(reply -> exchange.loop().execute(() -> exchange.reply(reply)));
        }
    }

    private static Reply refusal(Throwable error) {
        return Reply.of(
                error instanceof Refusal refusal && refusal.code() == INVALID
                        ? HttpResponseStatus.BAD_REQUEST
                        : HttpResponseStatus.SERVICE_UNAVAILABLE,
                String.valueOf(error.getMessage()));
    }

    private static Reply toReply(Optional<Subjects.Response> response) {
        if (response.isEmpty()) {
            return Reply.of(HttpResponseStatus.SERVICE_UNAVAILABLE, "No responders are available.");
        }
        HttpHeaders headers = new DefaultHttpHeaders();
        try {
            response.get().headers().forEach(each -> headers.add(each.name(), each.value()));
        } catch (IllegalArgumentException _) {
            return Reply.of(HttpResponseStatus.BAD_GATEWAY, "The reply has a header that is invalid in HTTP.");
        }
        String code = headers.get(STATUS, headers.get(Subjects.ERROR_CODE, "200"));
        HopByHopHeaders.remove(headers, false);
        headers.remove(STATUS).remove(HttpHeaderNames.CONTENT_LENGTH).remove(HttpHeaderNames.TRANSFER_ENCODING);
        return new Reply(
                code.matches("[2-5]\\d\\d")
                        ? HttpResponseStatus.parseLine(code)
                        : HttpResponseStatus.INTERNAL_SERVER_ERROR,
                headers,
                code.matches("[23]04") ? Bytes.EMPTY : response.get().body());
    }

    @Override
    public void timeUp() {
        exchange.reply(Reply.of(HttpResponseStatus.GATEWAY_TIMEOUT, "No responder has replied in time."));
    }

    @Override
    public void leave() {
        sent.ifPresent(response -> response.cancel(false));
    }
}
