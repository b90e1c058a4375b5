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
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import meridian.base.NodeId;
import meridian.edge.guard.Guard;
import meridian.edge.http.HopByHopHeaders;
import meridian.edge.http.RequestRules;
import meridian.edge.proxy.Deadlines.Deadline;
import meridian.edge.proxy.RequestHandler.Upstream;
import meridian.edge.request.LoginCookies;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import meridian.edge.request.Target;
import meridian.edge.route.Action;
import meridian.edge.route.RouteConfig;
import meridian.edge.service.Service;
import meridian.edge.telemetry.CacheResult;
import meridian.edge.telemetry.Entry.Result;
import meridian.edge.telemetry.RequestEntry;
import meridian.edge.telemetry.RequestSpans;
import meridian.server.trace.Tracer;
import org.jspecify.annotations.Nullable;

/** One request and its response: routes the request, and ensures that the client gets exactly one response. */
final class Exchange {
    private static final HttpResponseStatus UNAVAILABLE_FOR_LEGAL_REASONS =
            new HttpResponseStatus(451, "Unavailable For Legal Reasons");

    private static final Reply UNDECIDED =
            Reply.of(HttpResponseStatus.INTERNAL_SERVER_ERROR, "The permission could not be checked.");

    private static final Reply FAILED = Reply.of(HttpResponseStatus.INTERNAL_SERVER_ERROR, "The request failed.");
    private static final Reply AMBIGUOUS =
            RequestRules.bad("the path can also be read as one of another route, which has a guard");

    private static final long NO_END = Long.MIN_VALUE;
    private static final Duration LOGIN_CHECK_INTERVAL = Duration.ofMillis(500);

    /** Who sent a request. */
    enum Source {
        CLIENT,
        /** The gateway of another node, which has applied the guards and edited the headers. */
        GATEWAY,
        /** This gateway's cache. As above, and it is not logged: the requests that it serves are. */
        CACHE
    }

    private final Source source;
    private final ClientSide client;
    private final LoopContext loop;
    private final ConfigSnapshot snapshot;
    private Request request;
    private final RequestBody body;
    private final Deadline deadline;
    private @Nullable Deadline loginCheck;
    private @Nullable RouteMatch match;
    private @Nullable RequestHandler handling;
    private final @Nullable Reply problem;
    private boolean isOver;

    /** Whether the request has the headers for the origin. */
    private boolean isPrepared;

    private CacheResult cacheResult = CacheResult.NONE;
    private Consumer<HttpResponse> responseFilter = _ -> {};

    /** Maximum body size in bytes; 0 for no limit. */
    private long bodyMax;

    /** The overall deadline, by the ticker. */
    private long end = NO_END;

    private int status;
    private long respondedNanos;
    private long responseBytes;

    /** It is null for a request of another gateway or of the cache, where the client's own request is charged. */
    private ClientMemory.@Nullable Account memory;

    private long headBytes;
    private long heldBytes;

    private Tracer.@Nullable Span span;

    /** @param problem why the request is malformed */
    Exchange(ClientSide client, Sender sender, ConfigSnapshot snapshot, Request request, @Nullable Reply problem) {
        this(Source.CLIENT, client, sender.loop(), snapshot, request, problem);
        this.memory = sender.memory();
        this.headBytes = ClientMemory.sizeOf(request.message());
    }

    /** For a request that is already routed. */
    Exchange(
            Source source,
            ClientSide client,
            LoopContext loop,
            ConfigSnapshot snapshot,
            Request request,
            RouteMatch match) {
        this(source, client, loop, snapshot, request, (Reply) null);
        this.match = match;
        this.isPrepared = true;
        limits(match);
    }

    private Exchange(
            Source source,
            ClientSide client,
            LoopContext loop,
            ConfigSnapshot snapshot,
            Request request,
            @Nullable Reply problem) {
        this.source = source;
        this.client = client;
        this.loop = loop;
        this.snapshot = snapshot;
        this.request = request;
        this.problem = problem;
        this.body = new RequestBody(snapshot.http().keptBodyMax());
        this.bodyMax = snapshot.http().bodyMax();
        this.deadline = loop.deadlines().begin(this::timeUp);
        deadline.in(snapshot.http().bodyIdle());
        loop.underWay().add(source == Source.CACHE ? 0 : 1);
    }

    Source source() {
        return source;
    }

    LoopContext loop() {
        return loop;
    }

    ConfigSnapshot snapshot() {
        return snapshot;
    }

    RouteMatch match() {
        return Objects.requireNonNull(match, "it is routed");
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

    private void hold(long bytes) {
        long more = bytes - heldBytes;
        heldBytes = bytes;
        if (memory != null) {
            memory.charge(more);
        }
    }

    void begin() {
        hold(headBytes);
        if (snapshot.tracer().isPresent()) {
            span = RequestSpans.begin(snapshot.tracer().get(), request);
        }
        if (problem == null && handleBuiltIn()) {
            return;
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
        Optional<Target> target = snapshot.router().targetOn(found.route(), request);
        if (target.isEmpty()) {
            reply(AMBIGUOUS);
            return;
        }
        request = request.with(target.get());
        if (span == null
                && snapshot.telemetry().isPresent()
                && found.route().service().isPresent()) {
            span = RequestSpans.begin(
                    snapshot.telemetry().get(), found.route().service().get(), request);
        }
        match = found;
        limits(found);
        headBytes += found.route().addedBytes(request);
        hold(headBytes);
        refusal = found.guard().refuse(request);
        if (refusal != null) {
            reply(refusal);
            return;
        }
        query(snapshot.guard(), () -> query(found.guard(), () -> act(found)));
    }

    private boolean handleBuiltIn() {
        for (BuiltInHandler handler : snapshot.builtIns()) {
            CompletionStage<Reply> reply = handler.handle(request);
            if (reply != null) {
                reply.exceptionally(_ -> FAILED).thenAccept(done -> loop.execute(() -> reply(done)));
                return true;
            }
        }
        return false;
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

    /** Ends a long response or a WebSocket when the session or the token that has admitted it ends. */
    private void watchLogin(@Nullable BooleanSupplier general, @Nullable BooleanSupplier ofRoute) {
        if (general != null || ofRoute != null) {
            loginCheck = loop.deadlines().begin(() -> {
                if ((general == null || general.getAsBoolean()) && (ofRoute == null || ofRoute.getAsBoolean())) {
                    Objects.requireNonNull(loginCheck).in(LOGIN_CHECK_INTERVAL);
                } else {
                    abort();
                }
            });
            loginCheck.in(LOGIN_CHECK_INTERVAL);
        }
    }

    private void act(RouteMatch taken) {
        watchLogin(snapshot.guard().validity(request), taken.guard().validity(request));
        try {
            handle(taken);
        } catch (IllegalArgumentException e) {
            // The route's rewrite produced an invalid target.
            reply(RequestRules.bad(String.valueOf(e.getMessage())));
        }
    }

    private void handle(RouteMatch taken) {
        Action action = taken.route().action(request);
        if (snapshot.residency().isPresent()
                && !snapshot.residency().get().mayServe(taken.route().config())) {
            reply(Reply.of(UNAVAILABLE_FOR_LEGAL_REASONS, "This content is not served in this region."));
        } else if (taken.route().config().cache().isPresent()) {
            CacheHandler.handle(this, action);
        } else {
            forward(action);
        }
    }

    /** Gets the response without the cache. */
    void forward(Action action) {
        switch (action) {
            case Action.Respond(Reply reply) -> reply(reply);
            case Action.Files files -> handleWith(new FileSender(files, this, loop));
            case Action.ToSubject(String subject) -> handleWith(new SubjectRequest(this, subject));
            case Action.ToService(String name) -> {
                Service service = snapshot.service(name);
                NodeId parent = source == Source.CLIENT ? HopClient.parentFor(this, service) : null;
                handleWith(parent == null ? new Relay(this, service) : new HopClient(this, service, parent, null));
            }
        }
    }

    /** The handler takes over from the previous one. */
    void handleWith(RequestHandler handler) {
        handling = handler;
        handler.begin();
    }

    /**
     * From here on the request's headers are those for the origin.
     *
     * @param as the request, or one with the same headers and another target
     */
    void prepareForOrigin(Request as) {
        if (!isPrepared) {
            isPrepared = true;
            HttpHeaders headers = as.headers();
            HopByHopHeaders.remove(headers, HopByHopHeaders.isUpgrade(headers));
            snapshot.forwarded().report(as, headers);
            snapshot.guard().introduce(as, headers);
            match().guard().introduce(as, headers);
            LoginCookies.removeFrom(headers);
            match().route().editRequest(as, headers);
        }
    }

    void cacheResult(CacheResult result) {
        cacheResult = result;
    }

    /** @param filter sees and may edit the head of the origin's response */
    void filterResponse(Consumer<HttpResponse> filter) {
        responseFilter = filter;
    }

    /** Takes ownership of the next part of the request. */
    void content(HttpContent part) {
        if (isOver) {
            part.release();
            return;
        }
        body.add(part);
        hold(headBytes + body.heldBytes());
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

    /** Sends a complete response at once. */
    void respondInFull(FullHttpResponse response) {
        note(response.status());
        complete(response.headers());
        responseBytes = response.content().readableBytes();
        over(Result.COMPLETE);
        client.reply(request, response);
    }

    void respond(HttpResponse head) {
        responseFilter.accept(head);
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
        if (source != Source.CLIENT) {
            return;
        }
        snapshot.advertiseHttp3(request, headers);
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

    Upstream upstream() {
        return handling == null ? Upstream.NONE : handling.requested();
    }

    void over(Result result) {
        if (isOver) {
            return;
        }
        isOver = true;
        deadline.stop();
        if (loginCheck != null) {
            loginCheck.stop();
        }
        body.release();
        hold(0);
        if (source == Source.CACHE) {
            return;
        }
        loop.underWay().decrement();
        long ended = loop.deadlines().now() - request.begun();
        Upstream requested = upstream();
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
                result,
                cacheResult,
                snapshot.mayStore(match));
        snapshot.observer().ended(entry);
        if (span != null && span.isSampled() && snapshot.mayTracePath(match)) {
            RequestSpans.addPath(span, request);
        }
        if (span != null) {
            RequestSpans.end(span, entry);
        }
    }
}
