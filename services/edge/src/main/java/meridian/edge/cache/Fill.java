package meridian.edge.cache;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.edge.request.OwnHeaders;
import meridian.server.HttpDate;
import org.jspecify.annotations.Nullable;

/**
 * One request to an origin on behalf of the cache. It stores the response, and streams it to all requests that wait for
 * it. It continues if they leave, as long as the response can be stored.
 *
 * <p>The methods that receive the response are called by one thread; {@link #join} by any.
 */
public final class Fill {
    private static final Pattern CONTENT_RANGE = Pattern.compile("bytes (\\d{1,18})-\\d{1,18}/(\\d{1,18})");
    private static final String SURROGATE_CAPABILITY = "surrogate-capability";
    private static final OwnHeaders ACCEPT_ENCODING = new OwnHeaders(List.of(HttpHeaderNames.ACCEPT_ENCODING));
    private static final String TOO_LARGE = "too-large";
    private static final int SERVER_ERROR = 500;

    private final HttpCache cache;
    private final Spec spec;
    private final long requested;
    private final List<Waiter> waiters = new ArrayList<>(1);

    /**
     * The point from which purges apply to this response. It is null once the response cannot be stored, so that a long
     * one does not retain the history.
     */
    private PurgeHistory.@Nullable Position since;

    private @Nullable Result result;
    private Runnable onDemand = () -> {};
    private boolean isOver;

    /** Bytes of the origin's body before the wanted slice. */
    private long toSkip;

    /** Bytes that are still wanted; negative if the length is unknown. */
    private long remaining = -1;

    /**
     * Describes the request to the origin.
     *
     * @param headers those of the client's request, as the origin would get them; they must not change
     * @param previous the stale response to validate; for a later slice, the response that it belongs to
     * @param keepsEncoding whether the client's Accept-Encoding is sent even if the gateway compresses
     * @param isPersistent whether the response may be stored on disk
     */
    public record Spec(
            CacheKey key,
            CachePolicy policy,
            Audience audience,
            HttpHeaders headers,
            @Nullable CachedResponse previous,
            boolean keepsEncoding,
            boolean isPersistent) {}

    /**
     * The response, whose body may still be arriving.
     *
     * @param status the origin's: 304 if it confirmed the stored response
     * @param refusal why it is not stored; empty if it will be
     * @param isShared whether it may be sent to other clients than the one that caused the request
     */
    public record Result(CachedResponse response, int status, String refusal, boolean isShared) {}

    /** A request that waits for the response. */
    @FunctionalInterface
    public interface Waiter {
        /** Called on any thread, and must not block. The waiter closes the reader. */
        void responded(Result result, Body.Reader body);
    }

    /** @param since taken before the cache was searched */
    Fill(HttpCache cache, Spec spec, PurgeHistory.Position since, @Nullable Waiter first) {
        this.cache = cache;
        this.spec = spec;
        this.since = since;
        this.requested = cache.now();
        if (first != null) {
            waiters.add(first);
        }
    }

    CacheKey key() {
        return spec.key;
    }

    /**
     * Returns the headers to send to the origin. The caller must end the fill with {@link #onEnd} or {@link #onFailure}.
     *
     * @param callback is called on any thread when {@link #isWritable} or {@link #isAbandoned} may have become true
     */
    public synchronized HttpHeaders start(Runnable callback) {
        onDemand = callback;
        cache.budget().charge(Body.WINDOW);
        HttpHeaders headers = spec.headers
                .copy()
                .remove(HttpHeaderNames.IF_NONE_MATCH)
                .remove(HttpHeaderNames.IF_MODIFIED_SINCE)
                .remove(HttpHeaderNames.IF_RANGE)
                .remove(HttpHeaderNames.RANGE)
                .remove(HttpHeaderNames.EXPECT)
                .set(SURROGATE_CAPABILITY, CacheControl.DEVICE + "=\"Surrogate/1.0\"");
        if (spec.policy.compress() && !spec.keepsEncoding) {
            // It is not in the key, so the origin must not get it with an underscore either.
            ACCEPT_ENCODING.removeFrom(headers);
        }
        CachedResponse previous = spec.previous;
        if (previous != null && spec.key.slice() > 0) {
            long from = sliceOffset(previous);
            headers.set(HttpHeaderNames.RANGE, "bytes=" + from + "-" + (from + sliceLength(previous) - 1));
        } else if (previous != null) {
            previous.addValidators(headers);
        }
        return headers;
    }

    private long sliceOffset(CachedResponse whole) {
        return (long) spec.key.slice() * whole.sliceSize();
    }

    private long sliceLength(CachedResponse whole) {
        return Math.min(whole.sliceSize(), whole.length() - sliceOffset(whole));
    }

    /** Returns false if the response is of no use to a request that begins now, such as after a purge. */
    synchronized boolean join(Waiter waiter) {
        if (!isJoinable()) {
            return false;
        }
        if (result == null) {
            waiters.add(waiter);
        } else {
            waiter.responded(result, result.response.body().open());
        }
        return true;
    }

    synchronized boolean isJoinable() {
        return since != null && !since.isPurgedSince(spec.key.url(), result == null ? null : result.response.tags());
    }

    /** @param isLocal whether it is the gateway's error response, because the origin gave none */
    public synchronized void onHead(HttpResponseStatus status, HttpHeaders headers, boolean isLocal) {
        CachedResponse previous = spec.previous;
        remaining = Long.parseLong(headers.get(HttpHeaderNames.CONTENT_LENGTH, "-1"));
        headers.remove(HttpHeaderNames.CONTENT_LENGTH).remove(HttpHeaderNames.TRANSFER_ENCODING);
        Result head;
        if (isLocal) {
            head = new Result(streamed(status, headers), status.code(), "origin-error", true);
        } else if (previous != null && spec.key.slice() > 0) {
            head = slice(previous, status, headers);
        } else if (previous != null && status.equals(HttpResponseStatus.NOT_MODIFIED)) {
            head = validated(previous, headers);
        } else {
            head = received(status, headers);
        }
        result = head;
        Body body = head.response.body();
        if (!head.refusal.isEmpty()) {
            stopSharing();
        }
        List<Body.Reader> readers = waiters.stream().map(_ -> body.open()).toList();
        if (remaining == 0) {
            finish(EmptyHttpHeaders.INSTANCE);
        } else {
            body.onDemand(onDemand);
        }
        for (int i = 0; i < waiters.size(); i++) {
            waiters.get(i).responded(head, readers.get(i));
        }
        waiters.clear();
    }

    private Result received(HttpResponseStatus status, HttpHeaders headers) {
        CachePolicy.Verdict verdict = evaluate(status, headers);
        if (verdict instanceof CachePolicy.NotStorable(String reason)) {
            return refused(status, headers, reason);
        }
        CacheConfig config = cache.config();
        long length = remaining;
        boolean isSliced = length > config.objectMax();
        // An unknown length is assumed to be as it was the last time.
        if ((isSliced && !isSliceable(status, headers))
                || (length < 0 && cache.refusal(spec.key).equals(TOO_LARGE))) {
            return refused(status, headers, TOO_LARGE);
        }
        if (status.code() >= SERVER_ERROR
                && spec.previous != null
                && spec.previous.freshness().allowsStaleIfError(cache.now())) {
            return refused(status, headers, "origin-error");
        }
        cache.markStorable(spec.key);
        if (spec.keepsEncoding && spec.policy.compress() && headers.contains(HttpHeaderNames.CONTENT_ENCODING)) {
            // The next request asks for the uncompressed response.
            return new Result(streamed(status, headers), status.code(), "encoded", false);
        }
        Body body = new Body(cache.budget(), isSliced ? config.slice() : length, config.objectMax());
        if (!body.isWhole()) {
            body.fail();
            return new Result(streamed(status, headers), status.code(), "buffers-full", false);
        }
        remaining = isSliced ? config.slice() : length;
        Freshness freshness = ((CachePolicy.Storable) verdict).freshness();
        return new Result(
                storable(status, headers, body, length, isSliced ? config.slice() : 0, freshness),
                status.code(),
                "",
                true);
    }

    private static boolean isSliceable(HttpResponseStatus status, HttpHeaders headers) {
        return status.equals(HttpResponseStatus.OK)
                && headers.containsValue(HttpHeaderNames.ACCEPT_RANGES, HttpHeaderValues.BYTES, true)
                && !CachedResponse.strongValidator(headers).isEmpty();
    }

    private Result validated(CachedResponse stored, HttpHeaders notModified) {
        remaining = 0;
        HttpHeaders headers = stored.updatedBy(notModified);
        int status = HttpResponseStatus.NOT_MODIFIED.code();
        return switch (evaluate(stored.status(), headers)) {
            case CachePolicy.Storable(Freshness freshness) ->
                new Result(
                        storable(
                                stored.status(),
                                headers,
                                stored.body(),
                                stored.length(),
                                stored.sliceSize(),
                                freshness),
                        status,
                        "",
                        true);
            case CachePolicy.NotStorable(String reason) -> {
                cache.markNotStorable(spec.key, reason, true);
                yield new Result(
                        new CachedResponse(
                                spec.key,
                                stored.status(),
                                headers,
                                stored.body(),
                                stored.length(),
                                stored.sliceSize(),
                                Freshness.NONE,
                                List.of(),
                                new AtomicInteger()),
                        status,
                        reason,
                        false);
            }
        };
    }

    /** An origin that ignores the range sends the whole response, from which the slice is taken. */
    private Result slice(CachedResponse whole, HttpResponseStatus status, HttpHeaders headers) {
        Matcher range = CONTENT_RANGE.matcher(headers.get(HttpHeaderNames.CONTENT_RANGE, ""));
        boolean isPartial = status.equals(HttpResponseStatus.PARTIAL_CONTENT) && range.matches();
        toSkip = sliceOffset(whole) - (isPartial ? Long.parseLong(range.group(1)) : 0);
        boolean belongs = (isPartial || status.equals(HttpResponseStatus.OK))
                && toSkip >= 0
                && whole.length() == (isPartial ? Long.parseLong(range.group(2)) : remaining)
                && CachedResponse.strongValidator(headers).equals(CachedResponse.strongValidator(whole.headers()));
        if (!belongs) {
            toSkip = 0;
            return new Result(streamed(status, headers), status.code(), "changed", false);
        }
        remaining = sliceLength(whole);
        String refusal = evaluate(HttpResponseStatus.OK, headers) instanceof CachePolicy.NotStorable(String reason)
                ? reason
                : "";
        Body body = new Body(cache.budget(), remaining, refusal.isEmpty() ? whole.sliceSize() : -1);
        // It has the tags of the first slice, so that a purge removes all or none.
        CachedResponse slice = new CachedResponse(
                spec.key,
                whole.status(),
                CachedResponse.storable(headers),
                body,
                whole.length(),
                whole.sliceSize(),
                whole.freshness(),
                whole.tags(),
                new AtomicInteger());
        return new Result(
                slice, status.code(), refusal.isEmpty() && !body.isWhole() ? "buffers-full" : refusal, body.isWhole());
    }

    private CachePolicy.Verdict evaluate(HttpResponseStatus status, HttpHeaders headers) {
        long now = cache.now();
        if (!headers.contains(HttpHeaderNames.DATE)) {
            headers.set(HttpHeaderNames.DATE, HttpDate.format(now));
        }
        return spec.policy.evaluate(status.code(), headers, spec.audience, requested, now);
    }

    private CachedResponse storable(
            HttpResponseStatus status,
            HttpHeaders headers,
            Body body,
            long length,
            int sliceSize,
            Freshness freshness) {
        CacheKey key = spec.key.select(spec.policy.varyNames(headers), spec.headers);
        cache.learnVary(key);
        HttpHeaders stored = CachedResponse.storable(headers);
        return new CachedResponse(
                key,
                status,
                stored,
                body,
                length,
                sliceSize,
                freshness,
                CachedResponse.tagsIn(headers),
                new AtomicInteger());
    }

    private Result refused(HttpResponseStatus status, HttpHeaders headers, String reason) {
        // An error, or one client's credentials, say nothing about the responses that others get.
        if (status.code() < SERVER_ERROR || spec.previous == null) {
            cache.markNotStorable(spec.key, reason, spec.audience == Audience.ANONYMOUS);
        }
        return new Result(streamed(status, headers), status.code(), reason, false);
    }

    private CachedResponse streamed(HttpResponseStatus status, HttpHeaders headers) {
        Body body = new Body(cache.budget(), remaining, -1);
        return new CachedResponse(
                spec.key, status, headers, body, remaining, 0, Freshness.NONE, List.of(), new AtomicInteger());
    }

    /** The caller keeps ownership of the data. */
    public synchronized void onContent(ByteBuf data) {
        if (isOver || result == null) {
            return;
        }
        int skipped = (int) Math.min(toSkip, data.readableBytes());
        toSkip -= skipped;
        int count = (int) Math.min(data.readableBytes() - skipped, remaining < 0 ? Long.MAX_VALUE : remaining);
        Body body = result.response.body();
        body.append(data.slice(data.readerIndex() + skipped, count));
        remaining -= remaining < 0 ? 0 : count;
        if (since != null && !body.isWhole()) {
            stopSharing();
            if (body.length() > cache.config().objectMax()) {
                cache.markNotStorable(spec.key, TOO_LARGE, true);
            }
        }
        if (remaining == 0 && result.response.isSliced()) {
            finish(EmptyHttpHeaders.INSTANCE);
        }
    }

    /** Called when no more content is available for now. */
    public synchronized void flush() {
        if (result != null && !isOver && remaining != 0) {
            result.response.body().flush();
        }
    }

    public synchronized void onEnd(HttpHeaders trailers) {
        boolean isBodiless = result != null && result.status == HttpResponseStatus.NO_CONTENT.code();
        if (remaining > 0 && !isBodiless) {
            onFailure();
        } else if (!isOver) {
            finish(trailers);
        }
    }

    /** Stores the response before readers see its end, so that their next request finds it. */
    private void finish(HttpHeaders trailers) {
        CachedResponse response = Objects.requireNonNull(result).response;
        Body body = response.body();
        if (result.status != HttpResponseStatus.NOT_MODIFIED.code() || spec.previous == null) {
            body.complete(trailers);
        }
        if (result.refusal.equals(TOO_LARGE) && body.length() <= cache.config().objectMax()) {
            cache.markStorable(spec.key);
        }
        byte[] content = body.content();
        if (since != null && content != null) {
            cache.store(
                    response.isSliced() ? response : response.withBody(body, content.length), spec.isPersistent, since);
        }
        end();
        body.flush();
    }

    /** Called when the response broke off, or was canceled. */
    public synchronized void onFailure() {
        if (result == null) {
            onHead(
                    HttpResponseStatus.BAD_GATEWAY,
                    new DefaultHttpHeaders().set(HttpHeaderNames.CONTENT_LENGTH, 0),
                    true);
        } else if (!isOver) {
            result.response.body().fail();
            end();
        }
    }

    private void end() {
        isOver = true;
        stopSharing();
        cache.budget().charge(-Body.WINDOW);
    }

    private void stopSharing() {
        since = null;
        cache.forget(this);
    }

    public synchronized boolean isWritable() {
        return result == null || isOver || result.response.body().isWritable();
    }

    /** Returns whether the rest of the origin's response is of no use. */
    public synchronized boolean isAbandoned() {
        return result != null && (isOver || result.response.body().isAbandoned());
    }
}
