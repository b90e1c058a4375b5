package meridian.edge.proxy;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import meridian.edge.guard.Guard;
import meridian.edge.http.RequestRules;
import meridian.edge.proxy.Deadlines.Deadline;
import meridian.edge.proxy.RequestHandler.Asked;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import meridian.edge.route.Action;
import meridian.edge.route.Route;
import meridian.edge.route.RouteConfig;
import meridian.edge.telemetry.Entry.Result;
import meridian.edge.telemetry.RequestEntry;
import meridian.edge.telemetry.RequestSpans;
import meridian.server.trace.Tracer;
import org.jspecify.annotations.Nullable;

/** One request and its answer: decides what becomes of the request, and sees that the client gets one answer. */
final class Exchange {
    private static final Reply UNDECIDED =
            Reply.of(HttpResponseStatus.INTERNAL_SERVER_ERROR, "The permission could not be checked.");

    private static final long NO_END = Long.MIN_VALUE;

    private final ClientSide client;
    private final LoopContext loop;
    private final ConfigSnapshot snapshot;
    private final Request request;
    private final RequestBody body;
    private final Deadline deadline;
    private @Nullable RouteMatch match;
    private @Nullable RequestHandler handling;
    private final @Nullable Reply problem;
    private boolean isOver;

    /** Bytes that the body may have; 0 for any number. */
    private long bodyMax;

    /** When all must be over, by the ticker. */
    private long end = NO_END;

    private int status;
    private long answeredNanos;
    private long answerBytes;

    private Tracer.@Nullable Span span;

    /** @param problem why the request cannot be understood */
    Exchange(ClientSide client, LoopContext loop, ConfigSnapshot snapshot, Request request, @Nullable Reply problem) {
        this.client = client;
        this.loop = loop;
        this.snapshot = snapshot;
        this.request = request;
        this.problem = problem;
        this.body = new RequestBody(snapshot.http().keptBodyMax());
        this.bodyMax = snapshot.http().bodyMax();
        this.deadline = loop.deadlines().begin(this::timeUp);
        deadline.in(snapshot.http().bodyIdle());
        loop.underWay().increment();
    }

    Request request() {
        return request;
    }

    RequestBody body() {
        return body;
    }

    ClientSide client() {
        return client;
    }

    boolean isUnderstood() {
        return problem == null;
    }

    boolean isOver() {
        return isOver;
    }

    void begin() {
        if (snapshot.tracer().isPresent()) {
            span = RequestSpans.begin(snapshot.tracer().get(), request);
        }
        Reply refusal = problem == null ? snapshot.guard().refuse(request) : problem;
        if (refusal != null) {
            reply(refusal);
            return;
        }
        RouteMatch found = snapshot.find(request);
        if (found == null) {
            reply(Reply.of(HttpResponseStatus.NOT_FOUND, "No route takes " + request.host() + request.path() + "."));
            return;
        }
        match = found;
        limits(found);
        refusal = found.guard().refuse(request);
        if (refusal != null) {
            reply(refusal);
            return;
        }
        ask(snapshot.guard(), () -> ask(found.guard(), () -> act(found)));
    }

    private void limits(RouteMatch taken) {
        RouteConfig config = taken.route().config();
        bodyMax = config.bodyMax().orElse(bodyMax);
        config.timeout().ifPresent(this::endWithin);
    }

    /** It ends so long after it began at the latest, unless that was said before: a route goes before its service. */
    void endWithin(Duration whole) {
        if (end == NO_END) {
            end = request.begun() + whole.toNanos();
        }
    }

    /** Is it past the end that was set for it? */
    boolean isLate() {
        return end != NO_END && loop.deadlines().now() - end >= 0;
    }

    /** Most requests have nothing to wait for. */
    private void ask(Guard guard, Runnable goOn) {
        CompletionStage<Optional<Reply>> question = guard.ask(request);
        if (question == null) {
            goOn.run();
        } else {
            question.exceptionally(_ -> Optional.of(UNDECIDED))
                    .thenAccept(refusal -> loop.execute(() -> heed(refusal, goOn)));
        }
    }

    private void heed(Optional<Reply> refusal, Runnable goOn) {
        if (!isOver) {
            refusal.ifPresentOrElse(this::reply, goOn);
        }
    }

    private void act(RouteMatch taken) {
        try {
            handle(taken);
        } catch (IllegalArgumentException e) {
            // What the route makes of the request's target is none any more.
            reply(RequestRules.bad(String.valueOf(e.getMessage())));
        }
    }

    private void handle(RouteMatch taken) {
        Route route = taken.route();
        switch (route.action(request)) {
            case Action.Answer(Reply reply) -> reply(reply);
            case Action.Files files -> {
                FileSender sender = new FileSender(files, this, loop);
                handling = sender;
                sender.begin();
            }
            case Action.ToService(String name) -> {
                Relay relay = new Relay(this, loop, snapshot, taken, snapshot.service(name));
                handling = relay;
                relay.begin();
            }
        }
    }

    /** Another part of the request came, which is ours now. */
    void content(HttpContent part) {
        if (isOver) {
            part.release();
            return;
        }
        body.add(part);
        if (bodyMax > 0 && body.bytes() > bodyMax) {
            reply(Reply.of(
                    HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                    "The body of the request exceeds body-max of " + bodyMax + " bytes."));
            return;
        }
        if (handling != null) {
            handling.feed();
        } else if (!body.hasEnded()) {
            client.read(false);
        }
    }

    /** No more of the request has come for the moment. */
    void flushRequest() {
        if (handling != null) {
            handling.flush();
        }
    }

    void clientWritable() {
        if (handling != null) {
            handling.clientWritable();
        }
    }

    /** How long to wait for what comes next, whatever that is. */
    void setTimeout(Duration maxWait) {
        long due = loop.deadlines().now() + maxWait.toNanos();
        deadline.at(end == NO_END || due - end < 0 ? due : end);
    }

    private void timeUp() {
        if (handling != null && (body.hasEnded() || !client.isReading())) {
            handling.timeUp();
        } else {
            reply(Reply.of(HttpResponseStatus.REQUEST_TIMEOUT, "The rest of the request did not come in time."));
        }
    }

    /** The gateway answers by itself, whoever else was asked before. Nobody gets two answers. */
    void reply(Reply reply) {
        if (status != 0) {
            abort();
        } else if (!isOver) {
            leaveOrigin();
            note(reply.status());
            answerBytes = reply.body().length();
            over(Result.COMPLETE);
            client.reply(request, message(reply));
        }
    }

    private FullHttpResponse message(Reply reply) {
        HttpHeaders headers = reply.headers().copy();
        complete(headers);
        headers.set(HttpHeaderNames.DATE, loop.date().now());
        boolean isForHead = request.method().equals(HttpMethod.HEAD);
        // What GET would bring may be longer than what is here, and of what the client has already nothing is said.
        if (!reply.status().equals(HttpResponseStatus.NOT_MODIFIED)
                && !(isForHead && headers.contains(HttpHeaderNames.CONTENT_LENGTH))) {
            headers.set(HttpHeaderNames.CONTENT_LENGTH, reply.body().length());
        }
        return new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                reply.status(),
                isForHead
                        ? Unpooled.EMPTY_BUFFER
                        : Unpooled.wrappedBuffer(reply.body().array()),
                headers,
                EmptyHttpHeaders.INSTANCE);
    }

    void answer(HttpResponse head) {
        note(head.status());
        complete(head.headers());
        client.answer(request, head);
    }

    private void note(HttpResponseStatus answer) {
        status = answer.code();
        answeredNanos = loop.deadlines().now() - request.begun();
    }

    /** Adds what is owed to every answer, wherever it comes from. */
    private void complete(HttpHeaders headers) {
        if (match != null) {
            match.guard().complete(request, headers);
            match.route().editAnswer(request, headers);
        }
        snapshot.guard().complete(request, headers);
    }

    void answer(HttpContent part) {
        answerBytes += part.content().readableBytes();
        client.write(part);
    }

    void answerOver(LastHttpContent part) {
        answerBytes += part.content().readableBytes();
        over(Result.COMPLETE);
        client.last(request, part);
    }

    /** The answer has begun and cannot be brought to its end. */
    void abort() {
        if (!isOver) {
            leaveOrigin();
            over(Result.BROKEN);
            client.abort();
        }
    }

    void clientLeft() {
        if (!isOver) {
            leaveOrigin();
            over(Result.CLIENT_LEFT);
        }
    }

    private void leaveOrigin() {
        if (handling != null) {
            handling.leave();
        }
    }

    void over(Result result) {
        if (isOver) {
            return;
        }
        isOver = true;
        loop.underWay().decrement();
        deadline.stop();
        body.release();
        long ended = loop.deadlines().now() - request.begun();
        Asked asked = handling == null ? Asked.NOBODY : handling.asked();
        RequestEntry entry = new RequestEntry(
                request,
                match == null ? "" : match.route().name(),
                asked.service(),
                asked.endpoint(),
                asked.tries(),
                status,
                body.bytes(),
                answerBytes,
                answeredNanos,
                ended,
                result);
        snapshot.observer().ended(entry);
        if (span != null) {
            RequestSpans.end(span, entry);
        }
    }
}
