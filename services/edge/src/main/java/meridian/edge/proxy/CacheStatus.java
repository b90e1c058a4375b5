package meridian.edge.proxy;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import meridian.edge.cache.CachedResponse;
import meridian.edge.cache.Fill;
import meridian.edge.telemetry.CacheResult;

/**
 * This gateway's member of the Cache-Status header (RFC 9211).
 *
 * @param parameters after the gateway's name
 */
record CacheStatus(CacheResult result, String parameters) {
    private static final AsciiString HEADER = AsciiString.cached("cache-status");

    static CacheStatus hit(CacheResult result, long ttlSeconds) {
        return new CacheStatus(result, "; hit; ttl=" + ttlSeconds);
    }

    /** @param reason the value of {@code fwd} */
    static CacheStatus bypass(String reason, String detail) {
        return new CacheStatus(CacheResult.BYPASS, "; fwd=" + reason + (detail.isEmpty() ? "" : "; detail=" + detail));
    }

    /** @param reason the value of {@code fwd} */
    static CacheStatus forwarded(String reason, Fill.Result fill, boolean isCollapsed) {
        CacheResult own =
                fill.status() == HttpResponseStatus.NOT_MODIFIED.code() ? CacheResult.REVALIDATED : CacheResult.MISS;
        boolean isStored = fill.refusal().isEmpty();
        return new CacheStatus(
                isCollapsed && isStored ? CacheResult.COLLAPSED : own,
                "; fwd=" + reason + "; fwd-status=" + fill.status() + (isCollapsed ? "; collapsed" : "")
                        + (isStored ? "; stored" : "; detail=" + fill.refusal()));
    }

    static CacheStatus staleIfError(int status, long ttlSeconds) {
        return new CacheStatus(
                CacheResult.STALE,
                "; fwd=stale; fwd-status=" + status + "; ttl=" + ttlSeconds + "; detail=stale-if-error");
    }

    /** Appends it to the members of the caches nearer to the origin. Only those get the headers meant for caches. */
    void addTo(HttpHeaders response, Exchange exchange) {
        String own = exchange.snapshot().cacheName() + parameters;
        response.set(HEADER, response.contains(HEADER) ? String.join(", ", response.getAll(HEADER)) + ", " + own : own);
        if (exchange.source() == Exchange.Source.CLIENT) {
            CachedResponse.removeSurrogateHeaders(response);
        }
    }
}
