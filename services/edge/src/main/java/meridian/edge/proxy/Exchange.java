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
import meridian.edge.proxy.RequestHandler.Upstream;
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

/** One request and its response: routes the request, and ensures that the client gets exactly one response. */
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

    /** Maximum body size in bytes; 0 for no limit. */
    private long bodyMax;

    /** The overall deadline, by the ticker. */
    private long end = NO_END;

    private int status;
    private long respondedNanos;
    private long responseBytes;

    private Tracer.@Nullable Span span;

    /** @param problem why the request is malformed */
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
            reply(Reply.of(HttpResponseStatus.NOT_FOUND, "No route matches " + request.host() + request.path() + "."));
            return;
        }
        match = found;
        limits(found);
        refusal = found.guard().refuse(request);
        if (refusal != null) {
            reply(refusal);
            return;
        }
        query(snapshot.guard(), () -> query(found.guard(), () -> act(found)));
    }

    private void limits(RouteMatch taken) {
        RouteConfig config = taken.route().config();
        bodyMax = config.bodyMax().orElse(bodyMax);
        config.timeout().ifPresent(this::endWithin);
    }

    /** Sets the overall timeout unless it is already set: a route's takes precedence over its service's. */
    void endWithin(Duration whole) {
        if (end == NO_END) {
            end = request.begun() + whole.toNanos();
        }
    }

    /** Whether the overall deadline has passed. */
    boolean isLate() {
        return end != NO_END && loop.deadlines().now() - end >= 0;
    }

    /** Most requests have nothing to wait for. */
    private void query(Guard guard, Runnable goOn) {
        CompletionStage<Optional<Reply>> question = guard.request(request);
        if (question == null) {
            goOn.run();
        } else {
            question.exceptionally(_ -> Optional.of(UNDECIDED))
                    .thenAccept(refusal -> loop.execute(() -> apply(refusal, goOn)));
        }
    }

    private void apply(Optional<Reply> refusal, Runnable goOn) {
        if (!isOver) {
            refusal.ifPresentOrElse(this::reply, goOn);
        }
    }

    private void act(RouteMatch taken) {
        try {
            handle(taken);
        } catch (IllegalArgumentException e) {
            // The route's rewrite produced an invalid target.
            reply(RequestRules.bad(String.valueOf(e.getMessage())));
        }
    }

    private void handle(RouteMatch taken) {
        Route route = taken.route();
        switch (route.action(request)) {
            case Action.Respond(Reply reply) -> reply(reply);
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

    /** Takes ownership of the next part of the request. */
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

    /** No more request data is available for now. */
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

    /** Sets the timeout for the next event. */
    void setTimeout(Duration maxWait) {
        long due = loop.deadlines().now() + maxWait.toNanos();
        deadline.at(end == NO_END || due - end < 0 ? due : end);
    }

    private void timeUp() {
        if (handling != null && (body.hasEnded() || !client.isReading())) {
            handling.timeUp();
        } else {
            reply(Reply.of(HttpResponseStatus.REQUEST_TIMEOUT, "Timed out waiting for the rest of the request."));
        }
    }

    /** Sends a local reply, regardless of earlier attempts. A client never gets two responses. */
    void reply(Reply reply) {
        if (status != 0) {
            abort();
        } else if (!isOver) {
            leaveOrigin();
            note(reply.status());
            responseBytes = reply.body().length();
            over(Result.COMPLETE);
            client.reply(request, message(reply));
        }
    }

    private FullHttpResponse message(Reply reply) {
        HttpHeaders headers = reply.headers().copy();
        complete(headers);
        headers.set(HttpHeaderNames.DATE, loop.date().now());
        boolean isForHead = request.method().equals(HttpMethod.HEAD);
        // For HEAD the length may exceed this body's, and a 304 has none.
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

    void respond(HttpResponse head) {
        note(head.status());
        complete(head.headers());
        client.respond(request, head);
    }

    private void note(HttpResponseStatus response) {
        status = response.code();
        respondedNanos = loop.deadlines().now() - request.begun();
    }

    /** Adds the headers that every response gets, whatever its source. */
    private void complete(HttpHeaders headers) {
        if (match != null) {
            match.guard().complete(request, headers);
            match.route().editResponse(request, headers);
        }
        snapshot.guard().complete(request, headers);
    }

    void respond(HttpContent part) {
        responseBytes += part.content().readableBytes();
        client.write(part);
    }

    void responseEnded(LastHttpContent part) {
        responseBytes += part.content().readableBytes();
        over(Result.COMPLETE);
        client.last(request, part);
    }

    /** Aborts a response that has started and cannot be completed. */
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
        Upstream requested = handling == null ? Upstream.NOBODY : handling.requested();
        RequestEntry entry = new RequestEntry(
                request,
                match == null ? "" : match.route().name(),
                requested.service(),
                requested.endpoint(),
                requested.tries(),
                status,
                body.bytes(),
                responseBytes,
                respondedNanos,
                ended,
                result);
        snapshot.observer().ended(entry);
        if (span != null) {
            RequestSpans.end(span, entry);
        }
    }
}
