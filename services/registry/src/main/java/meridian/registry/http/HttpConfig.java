package meridian.registry.http;

import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** The settings of the HTTP API. */
public record HttpConfig(int connectionsMax, int blockingQueriesMax, int bufferBytes) {
    public static HttpConfig read(Fields fields) {
        return new HttpConfig(
                fields.value("connections-max", Kinds.COUNT, "12000", "Maximum HTTP connections."),
                fields.value(
                        "blocking-queries-max",
                        Kinds.COUNT,
                        "10000",
                        "Maximum waiting blocking queries; more get the status 429."),
                fields.value(
                        "buffers",
                        Kinds.MEMORY_SIZE,
                        "10%",
                        "Memory for requests and responses. Beyond it the connections that have held theirs the longest are closed."));
    }
}
