package meridian.query;

import java.time.Duration;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** The section {@code query}. */
public record QueryConfig(
        int workersMax, long memory, Duration timeout, Duration idleTimeout, long cacheSize, long scratchSize) {
    static QueryConfig read(Fields fields) {
        return new QueryConfig(
                fields.value(
                        "workers-max",
                        Kinds.COUNT_OR_NONE,
                        "3",
                        "How many queries this node runs at a time. Each is a process from the package in `flow.workers`. One user gets all but one of them."),
                fields.value(
                        "memory",
                        Kinds.BYTES,
                        "2GiB",
                        "The resident memory at which a worker is killed. DuckDB spills to disk at half of it."),
                fields.value("timeout", Kinds.PERIOD, "10m", "How long a query or the training of a model may run."),
                fields.value("idle-timeout", Kinds.PERIOD, "5m", "A worker stops after this time without a query."),
                fields.value(
                        "cache-size",
                        Kinds.BYTES,
                        "10GiB",
                        "Disk space for copies of objects. The objects of all running queries must fit."),
                fields.value(
                        "scratch-size",
                        Kinds.BYTES,
                        "10GiB",
                        "Disk space for the results, spilled data, and copies of topics and tables of all queries."));
    }
}
