package meridian.edge.telemetry;

import meridian.edge.balance.Endpoint;
import meridian.edge.request.Request;
import org.jspecify.annotations.Nullable;

/**
 * A completed request.
 *
 * @param tries how many endpoints were tried
 * @param respondedNanos from the request's arrival to the response headers, or 0 without a response
 * @param endedNanos from the request's arrival to the end of the response
 * @param loggable false if a residency forbids storing its URL on this node
 */
public record RequestEntry(
        Request request,
        String route,
        String service,
        @Nullable Endpoint endpoint,
        int tries,
        int status,
        long bytesIn,
        long bytesOut,
        long respondedNanos,
        long endedNanos,
        Result result,
        CacheResult cache,
        boolean loggable)
        implements Entry {}
