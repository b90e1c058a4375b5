package meridian.edge.telemetry;

import meridian.edge.balance.Endpoint;
import org.jspecify.annotations.Nullable;

/** A completed request or connection, for any protocol. */
public sealed interface Entry permits RequestEntry, RelayEntry {
    /** How it ended. */
    enum Result {
        /** The client got a complete response, which may be an error. */
        COMPLETE,
        CLIENT_LEFT,
        /** The origin failed when it was too late to retry. */
        BROKEN
    }

    /** The route's name, or empty if none matched. */
    String route();

    /** The service, or empty for a local reply. */
    String service();

    /** The last endpoint tried, if any. */
    @Nullable
    Endpoint endpoint();

    /** An HTTP status, or 0 if the client got no response. */
    int status();

    /** From the client, without HTTP headers and framing. */
    long bytesIn();

    /** To the client, without HTTP headers and framing. */
    long bytesOut();

    long endedNanos();

    Result result();
}
