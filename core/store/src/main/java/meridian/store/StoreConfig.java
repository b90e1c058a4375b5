package meridian.store;

import java.time.Duration;
import meridian.base.Limit;
import meridian.server.config.Checks;
import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** The store's limits and timeouts on one node. The defaults are etcd's where etcd has the same setting. */
public record StoreConfig(
        Requests requests, Reads reads, Leases leases, Watches watches, Duration compactionRetention, long quotaBytes) {

    public static final StoreConfig DEFAULT = Description.defaults(StoreConfig::read);

    /** Its part of the section {@code store}. */
    public static StoreConfig read(Fields fields) {
        return new StoreConfig(
                fields.group("requests", Requests::read, "Write requests."),
                fields.group("reads", Reads::read, "Reads of more than one key."),
                fields.group("leases", Leases::read, "Leases and their renewal."),
                fields.group("watches", Watches::read, "Watchers and their queues."),
                fields.value(
                        "compaction-retention",
                        Kinds.PERIOD_OR_NONE,
                        "0s",
                        "Auto-compaction: history older than this is removed; `0s` keeps it until a manual compaction. Sharded spaces use `spaces.history` instead."),
                fields.value(
                        "quota-bytes",
                        Kinds.BYTES_OR_NONE,
                        "2GiB",
                        "Space quota for all keys and values; at the quota an alarm is raised and only deletes and compactions are accepted. `0` for no limit. The leader's value applies."));
    }

    public StoreConfig withRetention(Duration retention) {
        return new StoreConfig(requests, reads, leases, watches, retention, quotaBytes);
    }

    public StoreConfig withQuota(long bytes) {
        return new StoreConfig(requests, reads, leases, watches, compactionRetention, bytes);
    }

    public record Requests(
            int operationsMax,
            int operationsTotalMax,
            int bytesMax,
            int outstandingMax,
            Duration timeout,
            Duration deleteTimeout,
            Duration backoffMin,
            Duration backoffMax) {
        /** As many results as the state machine keeps for one session. */
        static final int OUTSTANDING_MAX = 65_536;

        static Requests read(Fields fields) {
            return new Requests(
                    fields.value(
                            "operations-max", Kinds.COUNT, "128", "Comparisons or steps in one list of a transaction."),
                    fields.value(
                            "operations-total-max",
                            Kinds.COUNT,
                            "10000",
                            "Comparisons and steps of a transaction with all that are nested in it."),
                    fields.value("bytes-max", Kinds.SIZE, "1.5MiB", "Maximum size of one write request."),
                    fields.value(
                            "outstanding-max", Kinds.COUNT, "50000", "Maximum pending writes of this node's clients."),
                    fields.value("timeout", Kinds.PERIOD, "7s", "How long a write is retried before it fails."),
                    fields.value(
                            "delete-timeout",
                            Kinds.PERIOD,
                            "10m",
                            "How long a range delete or a lease's revocation may take while its group has a leader."),
                    fields.value(
                            "backoff-min",
                            Kinds.PERIOD,
                            "10ms",
                            "Backoff before the first retry of a write; it doubles with each attempt."),
                    fields.value(
                            "backoff-max", Kinds.PERIOD, "250ms", "Maximum backoff between two attempts of a write."));
        }

        public Requests {
            new Checks()
                    .unless(
                            operationsTotalMax >= operationsMax,
                            "store.requests.operations-total-max is %d: it must not be less than store.requests.operations-max, which is %d"
                                    .formatted(operationsTotalMax, operationsMax))
                    .unless(
                            outstandingMax <= OUTSTANDING_MAX,
                            "store.requests.outstanding-max is %d: a session keeps no more than %d results"
                                    .formatted(outstandingMax, OUTSTANDING_MAX))
                    .unless(
                            backoffMin.compareTo(backoffMax) <= 0,
                            "store.requests.backoff-min %s exceeds store.requests.backoff-max %s: lower the first or raise the second"
                                    .formatted(backoffMin, backoffMax))
                    .done();
        }

        public Requests withBackoff(Duration min, Duration max) {
            return new Requests(
                    operationsMax, operationsTotalMax, bytesMax, outstandingMax, timeout, deleteTimeout, min, max);
        }

        Limit pending() {
            return new Limit("store.requests.outstanding-max", outstandingMax);
        }
    }

    public record Reads(int threads, int waitingMax) {
        static Reads read(Fields fields) {
            return new Reads(
                    fields.value("threads", Kinds.COUNT, "4", "Maximum concurrent reads of more than one key."),
                    fields.value("waiting-max", Kinds.COUNT, "1000", "Maximum queued reads beyond those."));
        }

        Limit waiting() {
            return new Limit("store.reads.waiting-max", waitingMax);
        }
    }

    public record Leases(Duration timeToLiveMin, Duration tick, int expiriesPerTick, int questionsMax) {
        /** The longest time to live, as in etcd. */
        public static final long SECONDS_MAX = 9_000_000_000L;

        public Leases {
            if (timeToLiveMin.toSeconds() < 1) {
                throw new IllegalArgumentException(
                        "store.leases.time-to-live-min is " + timeToLiveMin + ": it must be at least a second");
            }
        }

        static Leases read(Fields fields) {
            return new Leases(
                    fields.value(
                            "time-to-live-min",
                            Kinds.PERIOD,
                            "2s",
                            "Shorter TTLs are raised to this; it must allow for a leader change."),
                    fields.value("tick", Kinds.PERIOD, "200ms", "How often the leader checks for expired leases."),
                    fields.value("expiries-per-tick", Kinds.COUNT, "200", "Maximum leases expired per check."),
                    fields.value(
                            "questions-max",
                            Kinds.COUNT,
                            "10000",
                            "Renewals of this node's clients that may wait for the leader."));
        }

        public Limit questions() {
            return new Limit("store.leases.questions-max", questionsMax);
        }
    }

    public record Watches(
            int watchersMax,
            int queueEventsMax,
            int queueBytesMax,
            long queuedBytesMax,
            int backlogEventsMax,
            long backlogBytesMax) {
        static Watches read(Fields fields) {
            return new Watches(
                    fields.value(
                            "watchers-max",
                            Kinds.COUNT,
                            "100000",
                            "Watchers of one space on this node. Those of all spaces may take a quarter of the heap."),
                    fields.value(
                            "queue-events-max",
                            Kinds.COUNT,
                            "10000",
                            "Events buffered in memory for one watcher; a slower one reads the history instead."),
                    fields.value("queue-bytes-max", Kinds.SIZE, "1MiB", "Size of their keys and values."),
                    fields.value(
                            "queued-bytes-max", Kinds.MEMORY, "10%", "Total bytes of all watchers' buffered events."),
                    fields.value(
                            "backlog-events-max",
                            Kinds.COUNT,
                            "100000",
                            "Events that were applied but not yet dispatched to the watchers."),
                    fields.value("backlog-bytes-max", Kinds.MEMORY, "3%", "Size of their keys and values."));
        }

        public Limit watchers() {
            return new Limit("store.watches.watchers-max", watchersMax);
        }
    }
}
