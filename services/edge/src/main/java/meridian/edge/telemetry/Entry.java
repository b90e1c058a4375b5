package meridian.edge.telemetry;

import meridian.edge.balance.Endpoint;
import org.jspecify.annotations.Nullable;

/** A completed request or connection, for any protocol. */
public sealed interface Entry permits RequestEntry, RelayEntry {
    /** Describes how a request or connection ended. */
    enum Result {
        /** The client got a complete response, which may be an error. */
        COMPLETE,
        CLIENT_LEFT,
        /** The origin failed when it was too late to retry. */
        BROKEN
    }

    /** Returns the route's name, or empty if none matched. */
    String route();

    /** Returns the service, or empty for a local reply. */
    String service();

    /** Returns the last endpoint tried, if any. */
    @Nullable
    Endpoint endpoint();

    /** Returns an HTTP status, or 0 if the client got no response. */
    int status();

    /** Returns the bytes received from the client, without HTTP headers and framing. */
    long bytesIn();

    /** Returns the bytes sent to the client, without HTTP headers and framing. */
    long bytesOut();

    long endedNanos();

    Result result();
}
