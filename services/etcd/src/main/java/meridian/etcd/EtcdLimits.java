package meridian.etcd;

import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** Limits of the etcd protocol adapter. */
public record EtcdLimits(
        int requestBytes,
        int responseBytes,
        int unfinishedBytes,
        int connections,
        int callsPerConnection,
        int streams,
        int watchesPerStream,
        int watchBatchBytes,
        int keepAlivesPerStream,
        int snapshots,
        int blockingThreads) {
    /** etcd's defaults, where it has such a limit. */
    public static final EtcdLimits DEFAULT = Description.defaults(EtcdLimits::read);

    static EtcdLimits read(Fields fields) {
        return new EtcdLimits(
                fields.value("request-bytes-max", Kinds.SIZE, "1.5MiB", "The largest request."),
                fields.value(
                        "answer-bytes-max",
                        Kinds.MEMORY_SIZE,
                        "30%",
                        "Total bytes of unsent responses. No response gets more than half of what is left."),
                fields.value(
                        "unfinished-bytes-max",
                        Kinds.MEMORY_SIZE,
                        "10%",
                        "Total bytes of partially received requests. Beyond it, the oldest are refused."),
                fields.value(
                        "connections-max",
                        Kinds.COUNT,
                        "10000",
                        "Maximum connections. At the limit a new one evicts one that has not sent a request yet, from the address with the most of these."),
                fields.value(
                        "calls-per-connection-max",
                        Kinds.COUNT,
                        "100000",
                        "Maximum concurrent calls per connection, including streams."),
                fields.value(
                        "streams-max",
                        Kinds.COUNT,
                        "100000",
                        "Watch, keep-alive and observe streams, and calls that wait for a lock, of all connections together. A waiting call counts once more for every 128 bytes of its request."),
                fields.value("watches-per-stream-max", Kinds.COUNT, "100000", "Maximum watches per stream."),
                fields.value(
                        "watch-batch-bytes-max",
                        Kinds.SIZE,
                        "128KiB",
                        "Keys and values a watch sends before the next one of its stream has its turn; a single revision may be larger."),
                fields.value(
                        "keep-alives-per-stream-max", Kinds.COUNT, "128", "Maximum in-flight renewals per stream."),
                fields.value("snapshots-max", Kinds.COUNT, "2", "Snapshots that are streamed at a time."),
                fields.value(
                        "blocking-threads",
                        Kinds.COUNT,
                        "4",
                        "Threads for disk reads: snapshots, and watches that replay history."));
    }
}
