package meridian.etcd;

import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** What the face grants its clients at most. */
public record EtcdLimits(
        int requestBytes,
        int answerBytes,
        int unfinishedBytes,
        int connections,
        int callsPerConnection,
        int streams,
        int watchesPerStream,
        int watchBatchBytes,
        int keepAlivesPerStream,
        int snapshots,
        int blockingThreads) {
    /** What etcd grants by default, where it has such a limit. */
    public static final EtcdLimits DEFAULT = Description.defaults(EtcdLimits::read);

    static EtcdLimits read(Fields fields) {
        return new EtcdLimits(
                fields.value("request-bytes-max", Kinds.SIZE, "1.5MiB", "The largest request."),
                fields.value(
                        "answer-bytes-max",
                        Kinds.MEMORY_SIZE,
                        "30%",
                        "Answers that are on their way to clients, all together. None gets more than half of what is left."),
                fields.value(
                        "unfinished-bytes-max",
                        Kinds.MEMORY_SIZE,
                        "10%",
                        "Requests that have begun to come and are not complete yet, all together. When there is more, the oldest are"
                                + " refused."),
                fields.value(
                        "connections-max",
                        Kinds.COUNT,
                        "10000",
                        "Connections at once. Then a new one takes the place of one that has not asked for anything yet, of the address"
                                + " that has most of these."),
                fields.value(
                        "calls-per-connection-max",
                        Kinds.COUNT,
                        "100000",
                        "Calls that one connection may have open at a time, streams included."),
                fields.value(
                        "streams-max",
                        Kinds.COUNT,
                        "100000",
                        "Watch, keep-alive and observe streams, and calls that wait for a lock, of all connections together."),
                fields.value("watches-per-stream-max", Kinds.COUNT, "100000", "Watches that share one stream."),
                fields.value(
                        "watch-batch-bytes-max",
                        Kinds.SIZE,
                        "128KiB",
                        "Keys and values a watch sends before the next one of its stream has its turn; a single revision may be larger."),
                fields.value(
                        "keep-alives-per-stream-max",
                        Kinds.COUNT,
                        "128",
                        "Renewals of one stream that wait for the leader at a time."),
                fields.value("snapshots-max", Kinds.COUNT, "2", "Snapshots that are streamed at a time."),
                fields.value(
                        "blocking-threads",
                        Kinds.COUNT,
                        "4",
                        "Threads for what reads the disk: snapshots, and watches that replay history."));
    }
}
