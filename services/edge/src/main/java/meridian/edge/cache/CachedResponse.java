package meridian.edge.cache;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.edge.http.HeaderCodec;

/**
 * A response that passes through the cache, or one slice of it. It may not be storable.
 *
 * @param headers without those about the length; never changed
 * @param length of all slices; -1 while it is unknown
 * @param sliceSize 0 unless it is stored in slices
 * @param tags from Surrogate-Key and Cache-Tag
 * @param hits how often it was served from the cache
 */
public record CachedResponse(
        CacheKey key,
        HttpResponseStatus status,
        HttpHeaders headers,
        Body body,
        long length,
        int sliceSize,
        Freshness freshness,
        List<String> tags,
        AtomicInteger hits)
        implements Index.Entry {
    public static final String SURROGATE_KEY = "surrogate-key";

    public static final String SURROGATE_CONTROL = "surrogate-control";

    private static final String CACHE_TAG = "cache-tag";
    private static final Pattern TAG_SEPARATOR = Pattern.compile("[\\s,]+");

    /** They describe the stored bytes, so a 304 does not update them (RFC 9111, 3.2). */
    private static final Set<String> NOT_UPDATED =
            Set.of("content-length", "content-encoding", "content-range", "content-md5", "etag", "transfer-encoding");

    /** RFC 9111, 3.1. Age is computed for each use. */
    private static final List<String> NOT_STORED =
            List.of("age", "proxy-authenticate", "proxy-authentication-info", "proxy-authorization");

    /** Estimated bytes of heap for the objects of an entry, and for those of a header or tag. */
    private static final int OVERHEAD = 700;

    private static final int HEADER_OVERHEAD = 130;

    /** Removes the headers that are meant for the cache, and not for clients. */
    public static void removeSurrogateHeaders(HttpHeaders response) {
        response.remove(SURROGATE_KEY).remove(CACHE_TAG).remove(SURROGATE_CONTROL);
    }

    public static boolean hasTagHeader(HttpHeaders headers) {
        return headers.contains(SURROGATE_KEY) || headers.contains(CACHE_TAG);
    }

    /** The tags in the headers of a response or a PURGE request. */
    public static List<String> tagsIn(HttpHeaders headers) {
        return Stream.concat(headers.getAll(SURROGATE_KEY).stream(), headers.getAll(CACHE_TAG).stream())
                .flatMap(TAG_SEPARATOR::splitAsStream)
                .filter(tag -> !tag.isEmpty())
                .distinct()
                .toList();
    }

    /** A copy to store. Its strings are bytes, which are the fastest to encode. */
    static HttpHeaders storable(HttpHeaders headers) {
        HttpHeaders stored = HeaderCodec.newHeaders();
        headers.iteratorCharSequence()
                .forEachRemaining(
                        header -> stored.add(AsciiString.of(header.getKey()), AsciiString.of(header.getValue())));
        NOT_STORED.forEach(stored::remove);
        return stored;
    }

    /** Its headers, updated by those of a 304 (RFC 9111, 4.3.4). */
    HttpHeaders updatedBy(HttpHeaders notModified) {
        HttpHeaders updated = headers.copy().remove(HttpHeaderNames.DATE);
        notModified.names().stream()
                .filter(name -> !NOT_UPDATED.contains(name.toLowerCase(Locale.ROOT)))
                .forEach(name -> updated.set(name, notModified.getAll(name)));
        return updated;
    }

    /** The validator that shows that two ranges belong together; empty if there is none. */
    static String strongValidator(HttpHeaders headers) {
        String tag = headers.get(HttpHeaderNames.ETAG);
        if (tag == null) {
            return headers.get(HttpHeaderNames.LAST_MODIFIED, "");
        }
        return tag.startsWith("W/") ? "" : tag;
    }

    /** False for a response that only passes through. */
    public boolean isStorable() {
        return !freshness.equals(Freshness.NONE);
    }

    public boolean isSliced() {
        return sliceSize > 0;
    }

    /** Whether both are slices of the same version. */
    public boolean belongsTo(CachedResponse other) {
        return sliceSize == other.sliceSize
                && length == other.length
                && strongValidator(headers).equals(strongValidator(other.headers));
    }

    /** Makes a request conditional on this response having changed. */
    void addValidators(HttpHeaders request) {
        Optional.ofNullable(headers.get(HttpHeaderNames.ETAG))
                .ifPresent(tag -> request.set(HttpHeaderNames.IF_NONE_MATCH, tag));
        Optional.ofNullable(headers.get(HttpHeaderNames.LAST_MODIFIED))
                .ifPresent(date -> request.set(HttpHeaderNames.IF_MODIFIED_SINCE, date));
    }

    public CachedResponse withBody(Body other, long newLength) {
        return new CachedResponse(key, status, headers, other, newLength, sliceSize, freshness, tags, hits);
    }

    CachedResponse expiredAt(long time) {
        return new CachedResponse(key, status, headers, body, length, sliceSize, freshness.expiredAt(time), tags, hits);
    }

    /** Estimated bytes of heap. */
    int weight() {
        int weight = OVERHEAD + key.weight() + body.weight() + tagsWeight(tags);
        for (Iterator<Map.Entry<CharSequence, CharSequence>> each = headers.iteratorCharSequence(); each.hasNext(); ) {
            Map.Entry<CharSequence, CharSequence> header = each.next();
            weight += HEADER_OVERHEAD
                    + header.getKey().length()
                    + header.getValue().length();
        }
        return weight;
    }

    static int tagsWeight(List<String> tags) {
        return tags.stream().mapToInt(tag -> HEADER_OVERHEAD / 2 + tag.length()).sum();
    }
}
