package meridian.edge.proxy;

import java.time.Duration;
import meridian.edge.request.Slashes;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * Limits and timeouts for HTTP clients.
 *
 * @param memory bytes that all connections and their requests may hold together
 * @param lineMax bytes of the request line
 * @param headersMax bytes of all headers
 * @param bodyMax bytes of the body; 0 for no limit
 * @param keptBodyMax bytes of a body that are buffered for retries
 * @param headIdle from connect to the end of the first request's headers
 * @param bodyIdle between two bytes of a body, until the response starts
 * @param keepAlive from a response to the end of the next request's headers
 * @param linger how long a client may take to read the last response on a connection
 * @param streamsMax concurrent streams per HTTP/2 connection
 * @param resetsMax resets that an HTTP/2 connection may send or provoke in 30 seconds
 * @param idleFramesMax frames without a request or data that it may send in that time
 * @param slashes normalization of slashes in paths
 * @param pathParameters whether paths may have parameters, as in {@code /users;page=2}
 */
public record HttpConfig(
        long memory,
        int lineMax,
        int headersMax,
        long bodyMax,
        long keptBodyMax,
        Duration headIdle,
        Duration bodyIdle,
        Duration keepAlive,
        Duration linger,
        int streamsMax,
        int resetsMax,
        int idleFramesMax,
        Slashes slashes,
        boolean pathParameters) {
    public static HttpConfig read(Fields fields) {
        long memory = fields.value(
                "memory",
                Kinds.MEMORY,
                "20%",
                "Memory for all client connections and their requests. Beyond it those that hold the most are closed.");
        fields.check(
                memory <= Runtime.getRuntime().maxMemory() / 3, "memory", "memory may be at most a third of the heap");
        return new HttpConfig(
                memory,
                fields.value("line-max", Kinds.BYTES, "8KiB", "Maximum size of the request line.")
                        .intValue(),
                fields.value("headers-max", Kinds.BYTES, "32KiB", "Maximum total size of the request headers.")
                        .intValue(),
                fields.value("body-max", Kinds.BYTES_OR_NONE, "0", "Maximum size of a request body; 0 for no limit."),
                fields.value("kept-body-max", Kinds.BYTES, "64KiB", "How much of a body is buffered for retries."),
                fields.value(
                        "head-timeout",
                        Kinds.DURATION,
                        "10s",
                        "Timeout for the headers of the first request on a new connection."),
                fields.value(
                        "body-timeout",
                        Kinds.DURATION,
                        "30s",
                        "Idle timeout within a request body, until the response starts."),
                fields.value("keep-alive", Kinds.DURATION, "75s", "Idle timeout between requests on a connection."),
                fields.value(
                        "linger",
                        Kinds.DURATION,
                        "5s",
                        "How long a client may take to read the last response on a connection."),
                fields.value("streams-max", Kinds.COUNT, "100", "Concurrent streams per HTTP/2 connection."),
                fields.value(
                        "resets-max",
                        Kinds.COUNT,
                        "200",
                        "Requests that a client may cancel on one HTTP/2 connection within 30 seconds."),
                fields.value(
                        "idle-frames-max",
                        Kinds.COUNT,
                        "1000",
                        "Frames without a request or data that a client may send on one HTTP/2 connection within 30 seconds."),
                fields.value(
                        "slashes",
                        Kind.oneOf(Slashes.class),
                        "original",
                        "How repeated and escaped (%2F) slashes in a path are treated. With original, routes see them merged, and origins get them unchanged. With merge, origins get them merged too. With keep, neither does: then do not guard paths whose origin merges them."),
                fields.value(
                        "path-parameters",
                        Kinds.YES_OR_NO,
                        "true",
                        "Whether a path may contain a semicolon. Java servers strip it and what follows before routing: turn this off if one is behind guarded paths."));
    }
}
