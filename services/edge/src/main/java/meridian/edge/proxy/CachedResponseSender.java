package meridian.edge.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import meridian.edge.cache.Body;
import meridian.edge.cache.CachedResponse;
import meridian.edge.cache.HttpCache;
import meridian.edge.http.ByteRange;
import meridian.edge.http.Encoding;
import meridian.edge.http.Preconditions;
import meridian.edge.proxy.RequestHandler.Upstream;
import meridian.edge.request.Reply;
import meridian.server.HttpDate;
import org.jspecify.annotations.Nullable;

/** Sends a response of the cache as the client asked for it: compressed, as a 304 or a range, and as fast as it reads. */
final class CachedResponseSender implements RequestHandler {
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(60);
    /** A complete body up to this size is written at once. */
    private static final int AT_ONCE_MAX = 64 << 10;

    private final Exchange exchange;
    private final CacheHandler source;
    private final HttpCache cache;
    private final HttpHeaders requested;
    private final HttpHeaders headers;
    private final Runnable resume;
    private CachedResponse response;
    private HttpResponseStatus status;
    private Body.@Nullable Reader reader;
    private boolean hasHead;

    /** Offsets in the whole body: of the next byte, of the end, and of the reader's slice. */
    private long position;

    private long end;
    private long sliceOffset;

    /** Of the bytes that were read, if the length is unknown. It shows whether a second response begins as the first. */
    private final CRC32C checksum = new CRC32C();

    private long sentChecksum;

    /** Bytes of the second response that the client has got from the first. */
    private long toVerify;

    /** @param reader of the body, if it is still arriving */
    CachedResponseSender(
            Exchange exchange,
            CacheHandler source,
            HttpCache cache,
            CachedResponse response,
            Body.@Nullable Reader reader,
            CacheStatus cacheStatus) {
        this.exchange = exchange;
        this.source = source;
        this.cache = cache;
        this.response = response;
        this.reader = reader;
        this.status = response.status();
        this.requested = exchange.request().headers();
        this.headers = response.headers().copy();
        this.resume = () -> exchange.loop().execute(this::sendBody);
        cacheStatus.addTo(headers, exchange);
    }

    @Override
    public void begin() {
        if (response.isStorable()) {
            headers.set(HttpHeaderNames.AGE, response.freshness().ageSeconds(cache.now()));
        }
        boolean compresses = source.policy().compress()
                && exchange.source() == Exchange.Source.CLIENT
                && HttpCache.isCompressible(response);
        if (compresses && !headers.containsValue(HttpHeaderNames.VARY, HttpHeaderNames.ACCEPT_ENCODING, true)) {
            headers.add(HttpHeaderNames.VARY, HttpHeaderNames.ACCEPT_ENCODING);
        }
        // A body that is still arriving is streamed as it is, and ranges refer to the uncompressed one.
        Optional<Encoding> encoding =
                compresses && response.body().content() != null && !requested.contains(HttpHeaderNames.RANGE)
                        ? Encoding.preferredBy(requested)
                        : Optional.empty();
        encoding.ifPresentOrElse(this::compress, this::select);
    }

    private void compress(Encoding encoding) {
        CompletableFuture<Optional<Body>> compressed = cache.compress(response, encoding);
        if (compressed.isDone()) {
            compressed(encoding, compressed.join());
        } else {
            exchange.setTimeout(SEND_TIMEOUT);
            compressed.thenAccept(body -> exchange.loop().execute(() -> compressed(encoding, body)));
        }
    }

    private void compressed(Encoding encoding, Optional<Body> body) {
        if (exchange.isOver()) {
            return;
        }
        if (body.isPresent()) {
            leave();
            response = response.withBody(
                    body.get(), Objects.requireNonNull(body.get().content()).length);
            headers.set(HttpHeaderNames.CONTENT_ENCODING, encoding.coding()).remove(HttpHeaderNames.ACCEPT_RANGES);
            String tag = headers.get(HttpHeaderNames.ETAG, "");
            if (tag.startsWith("\"")) {
                headers.set(HttpHeaderNames.ETAG, "W/" + tag);
            }
        }
        select();
    }

    /** Applies the request's conditions and range. */
    private void select() {
        byte[] content = response.isSliced() ? null : response.body().content();
        long length = content == null ? response.length() : content.length;
        boolean isOk = status.equals(HttpResponseStatus.OK);
        if (isOk
                && Preconditions.isValidation(requested)
                && conditions().verdict() == Preconditions.Verdict.NOT_MODIFIED) {
            status = HttpResponseStatus.NOT_MODIFIED;
            headers.remove(HttpHeaderNames.CONTENT_TYPE).remove(HttpHeaderNames.CONTENT_ENCODING);
            sendAtOnce(Unpooled.EMPTY_BUFFER);
            return;
        }
        boolean isHead = exchange.request().method().equals(HttpMethod.HEAD);
        boolean mayBePartial = isOk
                && !isHead
                && length >= 0
                && requested.contains(HttpHeaderNames.RANGE)
                && conditions().allowRange();
        end = length < 0 ? Long.MAX_VALUE : length;
        switch (mayBePartial ? ByteRange.of(requested.get(HttpHeaderNames.RANGE), length) : ByteRange.ALL) {
            case ByteRange.Whole _ -> {}
            case ByteRange.Part part -> {
                status = HttpResponseStatus.PARTIAL_CONTENT;
                headers.set(HttpHeaderNames.CONTENT_RANGE, part.contentRange(length));
                position = part.from();
                end = part.to();
            }
            case ByteRange.Outside _ -> {
                exchange.reply(Reply.of(
                                HttpResponseStatus.REQUESTED_RANGE_NOT_SATISFIABLE,
                                "The response has " + length + " bytes: request a range within it.")
                        .with(HttpHeaderNames.CONTENT_RANGE, "bytes */" + length));
                return;
            }
        }
        boolean isBodiless =
                status.equals(HttpResponseStatus.NO_CONTENT) || status.equals(HttpResponseStatus.NOT_MODIFIED);
        if (length >= 0 && !isBodiless) {
            headers.set(HttpHeaderNames.CONTENT_LENGTH, end - position);
        }
        if (isHead || isBodiless) {
            sendAtOnce(Unpooled.EMPTY_BUFFER);
        } else if (content != null && end - position <= AT_ONCE_MAX) {
            sendAtOnce(Unpooled.wrappedBuffer(content, (int) position, (int) (end - position)));
        } else {
            stream();
        }
    }

    /** Without Last-Modified a stored response is as old as its Date (RFC 9111, 4.3.2). */
    private Preconditions conditions() {
        String date = response.isStorable() ? headers.get(HttpHeaderNames.DATE, "") : "";
        return new Preconditions(
                requested,
                headers.get(HttpHeaderNames.ETAG, ""),
                HttpDate.parse(headers.get(HttpHeaderNames.LAST_MODIFIED, date)));
    }

    private void sendAtOnce(ByteBuf content) {
        leave();
        exchange.respondInFull(
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, content, headers, EmptyHttpHeaders.INSTANCE));
    }

    private void stream() {
        if (response.isSliced() && !cache.hasBuffers()) {
            leave();
            source.bypass(CacheStatus.bypass("bypass", "buffers-full"));
            return;
        }
        Body.Reader first = reader == null ? response.body().open() : reader;
        reader = first;
        // From here on only readers retain bodies, and those are accounted for.
        response = cache.headOf(response);
        if (response.isSliced() && position >= response.sliceSize()) {
            nextSlice();
        } else {
            readFrom(first);
        }
    }

    private void nextSlice() {
        leave();
        sliceOffset = position - position % response.sliceSize();
        source.slice(response, (int) (position / response.sliceSize()), slice -> {
            if (slice != null) {
                readFrom(slice);
            } else if (hasHead) {
                exchange.abort();
            } else {
                source.bypass(CacheStatus.bypass("bypass", "slice-unavailable"));
            }
        });
    }

    private void readFrom(Body.Reader next) {
        reader = next;
        next.seek(position - sliceOffset);
        if (!hasHead) {
            hasHead = true;
            exchange.respond(new DefaultHttpResponse(HttpVersion.HTTP_1_1, status, headers));
        }
        resume.run();
    }

    private void sendBody() {
        Body.Reader body = reader;
        if (body == null || !hasHead || !skipSent(body)) {
            return;
        }
        boolean isWritable = exchange.client().isWritable();
        while (position < end && isWritable && !exchange.isOver()) {
            ByteBuf chunk = body.read(end - sliceOffset, resume);
            if (chunk == null) {
                break;
            }
            position += chunk.readableBytes();
            if (end == Long.MAX_VALUE) {
                checksum.update(chunk.nioBuffer());
            }
            exchange.respond(new DefaultHttpContent(chunk));
            isWritable = exchange.client().isWritable();
        }
        if (exchange.isOver()) {
            return;
        }
        if (body.isDetached()) {
            refetch();
        } else if (position == end || (body.hasEnded() && !body.hasFailed() && end == Long.MAX_VALUE)) {
            leave();
            exchange.responseEnded(new DefaultLastHttpContent(
                    Unpooled.EMPTY_BUFFER, body.trailers().copy()));
        } else if (response.isSliced() && position == sliceOffset + response.sliceSize()) {
            nextSlice();
            exchange.client().flush();
        } else if (body.hasEnded()) {
            exchange.client().flush();
            exchange.abort();
        } else {
            exchange.setTimeout(isWritable ? CacheHandler.WAIT_MAX : SEND_TIMEOUT);
            exchange.client().flush();
        }
    }

    /** The shared response has outgrown the cache, so this client continues with one of its own. */
    private void refetch() {
        leave();
        sentChecksum = checksum.getValue();
        checksum.reset();
        toVerify = position;
        source.refetch(response, body -> {
            reader = body;
            if (body == null) {
                exchange.abort();
            } else {
                resume.run();
            }
        });
    }

    /** Returns whether the reader is where the client is. Aborts if the two responses differ up to there. */
    private boolean skipSent(Body.Reader body) {
        while (toVerify > 0) {
            ByteBuf chunk = body.read(position, resume);
            if (chunk == null && !body.hasEnded()) {
                return false;
            }
            if (chunk != null) {
                toVerify -= chunk.readableBytes();
                checksum.update(chunk.nioBuffer());
            }
            if (chunk == null || (toVerify == 0 && checksum.getValue() != sentChecksum)) {
                exchange.abort();
                return false;
            }
        }
        return true;
    }

    /** Deferred, because the event may come from within a write. */
    @Override
    public void clientWritable() {
        resume.run();
    }

    @Override
    public void timeUp() {
        source.timeUp();
    }

    @Override
    public void leave() {
        if (reader != null) {
            reader.close();
            reader = null;
        }
    }

    @Override
    public Upstream requested() {
        return source.requested();
    }
}
