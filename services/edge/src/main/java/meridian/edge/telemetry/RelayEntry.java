package meridian.edge.telemetry;

import meridian.edge.balance.Endpoint;
import meridian.edge.request.Client;
import org.jspecify.annotations.Nullable;

/**
 * A completed TCP connection or UDP session. There is one entry for each endpoint tried.
 *
 * @param route the listener's name, which alone determines the destination
 * @param status 200 if the endpoint was reached, 502 if not, and 503 if there was none to try
 * @param endedNanos from the choice of the endpoint to the end
 */
public record RelayEntry(
        Client client,
        String route,
        String service,
        @Nullable Endpoint endpoint,
        int status,
        long bytesIn,
        long bytesOut,
        long endedNanos,
        Result result)
        implements Entry {}
