package meridian.edge.proxy;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.edge.cache.Body;
import meridian.edge.cache.CacheKey;
import meridian.edge.cache.CachePolicy;
import meridian.edge.cache.CacheRequest;
import meridian.edge.cache.CachedResponse;
import meridian.edge.cache.Fill;
import meridian.edge.cache.Freshness;
import meridian.edge.cache.HttpCache;
import meridian.edge.cache.Purge;
import meridian.edge.cache.PurgeHistory;
import meridian.edge.http.Preconditions;
import meridian.edge.http.RequestRules;
import meridian.edge.proxy.RequestHandler.Upstream;
import meridian.edge.request.LoginCookies;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import meridian.edge.request.Target;
import meridian.edge.route.Action;
import meridian.edge.route.Route;
import meridian.edge.telemetry.CacheResult;
import org.jspecify.annotations.Nullable;

/**
 * Finds the response to a request of a route with a cache: in memory, on disk, in a concurrent fill, or at the origin.
 * A {@link CachedResponseSender} then sends it.
 */
final class CacheHandler implements RequestHandler {
    private static final Set<HttpMethod> SAFE =
            Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS, HttpMethod.TRACE);
    /** The errors of RFC 5861, 4. */
    private static final Set<Integer> ERRORS = Set.of(500, 502, 503, 504);
    /** The client errors that show that an object was deleted or truncated. */
    private static final Set<Integer> MISSING = Set.of(404, 410, 416);
    /** The responses to an invalid signature. */
    private static final Set<Integer> DENIED = Set.of(401, 403);
    /** Fills and disk reads end by themselves, so only a route's timeout is to end the wait. */
    static final Duration WAIT_MAX = Duration.ofHours(1);
    /** After waiting for this many fills of other variants, a request goes to the origin itself. */
    private static final int WAITS_MAX = 2;

    private final Exchange exchange;
    private final HttpCache cache;
    private final CachePolicy policy;
    private final Action action;
    private final CacheRequest lookup;

    /** The request, without the query parameters that are not in the key. */
    private final Request request;

    private int waits;
    private Supplier<Upstream> upstream = () -> Upstream.NONE;

    CacheHandler(Exchange exchange, Action action, Request request, CacheRequest lookup) {
        this.exchange = exchange;
        this.cache = exchange.snapshot().cache().orElseThrow();
        this.policy = policy(exchange);
        this.action = action;
        this.request = request;
        this.lookup = lookup;
    }

    private static CachePolicy policy(Exchange exchange) {
        return exchange.match().route().config().cache().orElseThrow();
    }

    /** Handles a client's request. */
    static void handle(Exchange exchange, Action action) {
        Request received = exchange.request();
        HttpHeaders headers = received.headers();
        if (!received.method().equals(HttpMethod.GET) && !received.method().equals(HttpMethod.HEAD)) {
            bypass(exchange, action, CacheStatus.bypass("method", ""));
        } else if (RequestRules.hasBody(headers)
                || headers.contains(HttpHeaderNames.UPGRADE)
                || headers.contains(HttpHeaderNames.IF_MATCH)
                || headers.contains(HttpHeaderNames.IF_UNMODIFIED_SINCE)) {
            bypass(exchange, action, CacheStatus.bypass("bypass", "request"));
        } else {
            CachePolicy policy = policy(exchange);
            if (policy.stripCookies()) {
                LoginCookies.removeOthersFrom(headers);
            }
            Request request = received.with(policy.key().filter(received.target()));
            Route route = exchange.match().route();
            String destination = route.fingerprint()
                    + (action instanceof Action.ToService(String service) ? " " + service : "")
                    + (route.config().rewrite().isPresent() ? " " + route.uri(request) : "");
            exchange.handleWith(
                    new CacheHandler(exchange, action, request, CacheRequest.of(request, destination, policy.key())));
        }
    }

    static void bypass(Exchange exchange, Action action, CacheStatus status) {
        exchange.cacheResult(status.result());
        exchange.filterResponse(response -> {
            if (!SAFE.contains(exchange.request().method())
                    && response.status().code() < HttpResponseStatus.BAD_REQUEST.code()) {
                invalidateAfter(exchange, action, response.headers());
            }
            status.addTo(response.headers(), exchange);
        });
        exchange.forward(action);
    }

    /** Invalidates the URLs that an unsafe request may have changed (RFC 9111, 4.4). */
    private static void invalidateAfter(Exchange exchange, Action action, HttpHeaders response) {
        Target target = exchange.request().target();
        Stream<Target> named = Stream.of(HttpHeaderNames.LOCATION, HttpHeaderNames.CONTENT_LOCATION)
                .flatMap(name -> Stream.ofNullable(response.get(name)))
                .flatMap(reference ->
                        target.resolve(reference, exchange.snapshot().http().slashes()).stream())
                .filter(other -> other.host().equals(target.host()));
        Stream.concat(Stream.of(target), named)
                .map(policy(exchange).key()::filter)
                .distinct()
                .forEach(each -> invalidate(exchange, action, CacheRequest.url(each)));
    }

    /** Purges a URL here and at the parent, which would otherwise supply the old response again. */
    private static void invalidate(Exchange exchange, Action action, String url) {
        ConfigSnapshot snapshot = exchange.snapshot();
        snapshot.cache().orElseThrow().purge(Purge.ofUrl(url));
        if (action instanceof Action.ToService(String service) && exchange.source() == Exchange.Source.CLIENT) {
            snapshot.tiers().ifPresent(tiers -> tiers.invalidate(snapshot.service(service), url));
        }
    }

    @Override
    public void begin() {
        if (!exchange.snapshot().mayStore(exchange.match())) {
            bypass(CacheStatus.bypass("bypass", "residency"));
            return;
        }
        if (!cache.progress().isCurrent()) {
            bypass(CacheStatus.bypass("bypass", "catching-up"));
            return;
        }
        PurgeHistory.Position since = cache.history().position();
        CacheKey key = cache.select(lookup.key(), this::originHeaders);
        find(key, stored -> found(key, stored, since));
    }

    private HttpHeaders originHeaders() {
        exchange.prepareForOrigin(request);
        return request.headers();
    }

    private void find(CacheKey key, Consumer<@Nullable CachedResponse> then) {
        CachedResponse inMemory = cache.fromMemory(key);
        CompletableFuture<Optional<CachedResponse>> reading = inMemory == null ? cache.fromDisk(key) : null;
        if (reading == null) {
            then.accept(inMemory);
            return;
        }
        exchange.setTimeout(WAIT_MAX);
        reading.exceptionally(_ -> Optional.empty())
                .thenAccept(read -> exchange.loop().execute(() -> {
                    if (!exchange.isOver()) {
                        then.accept(read.orElse(null));
                    }
                }));
    }

    private void found(CacheKey key, @Nullable CachedResponse stored, PurgeHistory.Position since) {
        if (stored == null) {
            fetch(key, null, since);
            return;
        }
        Freshness freshness = stored.freshness();
        long now = cache.now();
        if (!freshness.audience().includes(lookup.audience())) {
            bypass(CacheStatus.bypass("request", lookup.audience().detail()));
        } else if (freshness.isFresh(now)) {
            send(stored, null, CacheStatus.hit(CacheResult.HIT, freshness.ttlSeconds(now)));
        } else if (mayServeStale() && freshness.allowsStaleWhileRevalidate(now)) {
            if (cache.hasBuffers()) {
                cache.joinOrCreate(spec(key, stored, false), since, null).ifPresent(this::start);
            }
            send(stored, null, CacheStatus.hit(CacheResult.STALE, freshness.ttlSeconds(now)));
        } else {
            fetch(key, stored, since);
        }
    }

    /** Another gateway could not tell that a response is stale because of a soft purge. */
    private boolean mayServeStale() {
        return exchange.source() == Exchange.Source.CLIENT;
    }

    private void fetch(CacheKey key, @Nullable CachedResponse stale, PurgeHistory.Position since) {
        boolean wasRefused = stale == null && !cache.refusal(key).isEmpty();
        if (!cache.hasBuffers()) {
            bypass(CacheStatus.bypass("bypass", "buffers-full"));
        } else if (wasRefused && !isPlainGet()) {
            bypass(CacheStatus.bypass("bypass", "not-storable"));
        } else {
            boolean mayWait = !wasRefused
                    && waits < WAITS_MAX
                    && (stale == null || !stale.freshness().isNeverFresh());
            fill(
                    spec(key, stale, wasRefused),
                    since,
                    mayWait,
                    (result, body, isOwn) -> fetched(key, stale, result, body, isOwn));
        }
    }

    /**
     * Returns whether this is a GET without a range or a validator. For any other request a fill gets more from the
     * origin than the client wants.
     */
    private boolean isPlainGet() {
        return request.method().equals(HttpMethod.GET)
                && !request.headers().contains(HttpHeaderNames.RANGE)
                && !Preconditions.isValidation(request.headers());
    }

    /** A fill changes the method and removes headers, which a signature such as that of S3 covers. */
    private boolean fillMayBreakSignature() {
        HttpHeaders headers = originHeaders();
        return !isPlainGet()
                || (headers.contains(HttpHeaderNames.ACCEPT_ENCODING)
                        && headers.get(HttpHeaderNames.AUTHORIZATION, "").contains("accept-encoding"));
    }

    private Fill.Spec spec(CacheKey key, @Nullable CachedResponse previous, boolean keepsEncoding) {
        // Objects of buckets are on this node's disk already, and their changes are only watched while it runs.
        boolean isPersistent = exchange.match().route().config().bucket().isEmpty();
        return new Fill.Spec(
                key, policy, lookup.audience(), originHeaders().copy(), previous, keepsEncoding, isPersistent);
    }

    /** Receives the response of a fill on the request's event loop. */
    private interface FillListener {
        /** @param isOwn whether this request started the fill */
        void responded(Fill.Result result, Body.Reader body, boolean isOwn);
    }

    private void fill(Fill.Spec spec, PurgeHistory.Position since, boolean mayWait, FillListener listener) {
        exchange.setTimeout(WAIT_MAX);
        AtomicBoolean isOwn = new AtomicBoolean();
        Fill.Waiter waiter = (result, body) -> exchange.loop().execute(() -> {
            if (exchange.isOver()) {
                body.close();
            } else {
                listener.responded(result, body, isOwn.get());
            }
        });
        Optional<Fill> own =
                mayWait ? cache.joinOrCreate(spec, since, waiter) : Optional.of(cache.create(spec, since, waiter));
        isOwn.set(own.isPresent());
        own.map(this::start).ifPresent(subrequest -> upstream = subrequest::upstream);
    }

    private Exchange start(Fill fill) {
        return Subrequest.start(fill, exchange, action, request, lookup);
    }

    private void fetched(
            CacheKey key, @Nullable CachedResponse stale, Fill.Result result, Body.Reader body, boolean isOwn) {
        long now = cache.now();
        if (stale != null
                && mayServeStale()
                && ERRORS.contains(result.status())
                && stale.freshness().allowsStaleIfError(now)) {
            body.close();
            send(
                    stale,
                    null,
                    CacheStatus.staleIfError(result.status(), stale.freshness().ttlSeconds(now)));
        } else if (!isOwn && !isShared(result)) {
            body.close();
            waits = result.isShared() ? waits + 1 : WAITS_MAX;
            begin();
        } else if (!result.isShared()
                && request.headers().contains(HttpHeaderNames.RANGE)
                && result.status() == HttpResponseStatus.OK.code()) {
            // The origin can send just the range.
            body.close();
            bypass(CacheStatus.bypass("bypass", result.refusal()));
        } else if (!result.isShared() && DENIED.contains(result.status()) && fillMayBreakSignature()) {
            body.close();
            bypass(CacheStatus.bypass("bypass", result.refusal()));
        } else {
            String miss = key.variant().isEmpty() ? "uri-miss" : "vary-miss";
            send(result.response(), body, CacheStatus.forwarded(stale == null ? miss : "stale", result, !isOwn));
        }
    }

    /** Returns whether the response to another request is also the one to this request. */
    private boolean isShared(Fill.Result result) {
        CachedResponse response = result.response();
        return result.isShared()
                && (!result.refusal().isEmpty()
                        || (response.freshness().audience().includes(lookup.audience())
                                && !response.freshness().isNeverFresh()
                                && response.key().isSelectedBy(originHeaders())));
    }

    private void send(CachedResponse response, Body.@Nullable Reader body, CacheStatus status) {
        exchange.cacheResult(status.result());
        exchange.handleWith(new CachedResponseSender(exchange, this, cache, response, body, status));
    }

    void bypass(CacheStatus status) {
        bypass(exchange, action, status);
    }

    /**
     * Gets a slice of a large response.
     *
     * @param then gets a reader at its beginning, or null if the origin failed or has another version now
     */
    void slice(CachedResponse whole, int number, Consumer<Body.@Nullable Reader> then) {
        PurgeHistory.Position since = cache.history().position();
        CacheKey key = whole.key().withSlice(number);
        find(key, stored -> {
            if (stored != null && stored.belongsTo(whole)) {
                then.accept(stored.body().open());
            } else {
                exchange.cacheResult(CacheResult.MISS);
                fetchSlice(whole, key, since, true, then);
            }
        });
    }

    private void fetchSlice(
            CachedResponse whole,
            CacheKey key,
            PurgeHistory.Position since,
            boolean mayWait,
            Consumer<Body.@Nullable Reader> then) {
        fill(spec(key, whole, false), since, mayWait, (result, body, isOwn) -> {
            if (result.response().belongsTo(whole) && (isOwn || result.isShared())) {
                then.accept(body);
                return;
            }
            body.close();
            if (!isOwn) {
                fetchSlice(whole, key, since, false, then);
                return;
            }
            if (indicatesChange(result.status())) {
                invalidate(exchange, action, key.url());
            }
            then.accept(null);
        });
    }

    /** Any client can cause other errors, for example with oversized headers, and must not purge an object that way. */
    private static boolean indicatesChange(int status) {
        return status < HttpResponseStatus.BAD_REQUEST.code() || MISSING.contains(status);
    }

    /**
     * Requests a response again, for this client alone.
     *
     * @param then gets a reader at its beginning, or null if its head is another one now
     */
    void refetch(CachedResponse first, Consumer<Body.@Nullable Reader> then) {
        fill(spec(first.key(), null, false), cache.history().position(), false, (result, body, _) -> {
            CachedResponse next = result.response();
            if (next.status().equals(first.status())
                    && !next.isSliced()
                    && next.headers()
                            .get(HttpHeaderNames.ETAG, "")
                            .equals(first.headers().get(HttpHeaderNames.ETAG, ""))) {
                then.accept(body);
            } else {
                body.close();
                then.accept(null);
            }
        });
    }

    CachePolicy policy() {
        return policy;
    }

    @Override
    public Upstream requested() {
        return upstream.get();
    }

    @Override
    public void timeUp() {
        exchange.reply(Reply.of(HttpResponseStatus.GATEWAY_TIMEOUT, "Timed out waiting for the origin's response."));
    }
}
