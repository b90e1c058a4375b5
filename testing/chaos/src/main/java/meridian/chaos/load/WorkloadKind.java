package meridian.chaos.load;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.load.application.JobWorkload;
import meridian.chaos.load.application.PipelineWorkload;
import meridian.chaos.load.application.ReleaseWorkload;
import meridian.chaos.load.application.TelemetryWorkload;
import meridian.chaos.load.autoscale.AutoscaleWorkload;
import meridian.chaos.load.cache.BullMqWorkload;
import meridian.chaos.load.cache.CacheWorkload;
import meridian.chaos.load.cdn.CdnWorkload;
import meridian.chaos.load.files.FilesWorkload;
import meridian.chaos.load.kafka.KafkaWorkload;
import meridian.chaos.load.messaging.MessagingWorkload;
import meridian.chaos.load.registry.RegistryWorkload;
import meridian.chaos.load.zookeeper.ZooKeeperWorkload;

/** All workloads, by their command line names. */
public enum WorkloadKind {
    KV("puts, gets, deletes and compare-and-sets of a few keys"),
    TXN("appends to lists and transfers of money, with reads of all of them"),
    LOCK("users of one lock that write with fencing tokens, and outlast their leases"),
    WATCH("watches on every node, and transactions that they must deliver atomically"),
    LEASE("keys on leases whose owners renew, revoke or abandon them"),
    SPACES("the same keys in two spaces with different homes, and reads of bounded age (only if named)"),
    MOVES("the same, while homes change and voters that are down are replaced (only if named; use six nodes)"),
    READ_LEASES("as spaces, with read leases, while homes change and leases are switched off and on (only if named)"),
    SHARDS("txn and watch in a sharded space, while shards split and move (only if named; use six nodes)"),
    PAXOS("the clients of kv in a Paxos space (only if named)"),
    FILES("the clients of kv, with objects of S3 as their values (only if named)"),
    LOG("producers of a topic, and a transactional consumer that forwards each message (only if named)"),
    CACHE("writers and readers of the cache (only if named)"),
    BULLMQ("BullMQ's producers and workers on a persistent cache (only if named; needs npm's bullmq in NODE_PATH)"),
    BULLMQ_EVERYSEC("the same with an fsync every second: a canary, which has to fail (only if named)"),
    CDN("readers and purgers of the gateways' HTTP caches (only if named)"),
    REGISTRY("service instances that stay or end, and lookups by DNS and HTTP (only if named)"),
    MESSAGING("NATS publishers, subscribers and a queue group on every node (only if named)"),
    SQL("the transactions of txn in PostgreSQL, over JDBC (only if named)"),
    SQL_ASYNC("the same with asynchronous commits: a canary, which has to fail (only if named)"),
    ZOOKEEPER("the clients of kv on znodes, and a session that has to survive (only if named)"),
    AUTOSCALE("processes and a webhook that follow a load (only if named; use six nodes)"),
    RELEASES("good and defective releases of a service under load (only if named; needs root and Node.js)"),
    JOBS("a scheduled job whose runs must not overlap (only if named; needs root)"),
    TELEMETRY("log records by OTLP to every node (only if named; needs root)"),
    PIPELINE("a pipeline with two sources and five sinks (only if named; needs root and PostgreSQL)");

    private final String meaning;

    WorkloadKind(String meaning) {
        this.meaning = meaning;
    }

    /** Its command line name, and its key prefix. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String meaning() {
        return meaning;
    }

    /** What the nodes' configuration needs for it, in YAML. */
    public String settings() {
        return switch (this) {
            case KV,
                    TXN,
                    LOCK,
                    WATCH,
                    LEASE,
                    SPACES,
                    READ_LEASES,
                    LOG,
                    REGISTRY,
                    AUTOSCALE,
                    MESSAGING,
                    ZOOKEEPER,
                    RELEASES,
                    JOBS,
                    TELEMETRY,
                    PIPELINE,
                    BULLMQ,
                    BULLMQ_EVERYSEC -> "{}";
            case SQL, SQL_ASYNC -> "postgres: {failover-timeout: 1s, failback-after: 20s}";
            case PAXOS -> "spaces: {paxos-tombstones: 2s}";
            case MOVES, SHARDS -> "spaces: {replace-after: 2s, merge-after: 2s}";
            case CDN -> "edge: {key: " + CdnWorkload.CONFIG_KEY + "}";
            case FILES -> "files: {upkeep: 3s, garbage-grace: 0s}";
            case CACHE -> "cache: {shards: 3, durable: ['durable/']}";
        };
    }

    /** As above, for settings that apply only if it is named. The nodes reach this process at the given address. */
    public String settingsIfNamed(String harness) {
        return switch (this) {
            case BULLMQ -> BullMqWorkload.settings("always");
            case BULLMQ_EVERYSEC -> BullMqWorkload.settings("everysec");
            case AUTOSCALE -> AutoscaleWorkload.settings(harness);
            // These add up to round trips of 80, 150 and 220 ms.
            case RELEASES, JOBS, TELEMETRY -> "links: {delays: {n1: 75ms, n2: 5ms, n3: 145ms}}\n";
            case PIPELINE -> "links: {delays: {n1: 2ms, n2: 2ms, n3: 2ms}}\n";
            default -> "";
        };
    }

    public Workload.Factory maker() {
        return switch (this) {
            case KV -> KeyValueWorkload::new;
            case TXN -> TransactionWorkload::new;
            case LOCK -> LockWorkload::new;
            case WATCH -> WatchWorkload::new;
            case LEASE -> LeaseWorkload::new;
            case SPACES -> SpacesWorkload::new;
            case MOVES -> SpacesWorkload::moving;
            case READ_LEASES -> SpacesWorkload::withReadLeases;
            case SHARDS -> ShardsWorkload::new;
            case PAXOS -> PaxosWorkload::new;
            case FILES -> FilesWorkload::new;
            case LOG -> KafkaWorkload::new;
            case CACHE -> CacheWorkload::new;
            case BULLMQ, BULLMQ_EVERYSEC -> BullMqWorkload::new;
            case CDN -> CdnWorkload::new;
            case REGISTRY -> RegistryWorkload::new;
            case MESSAGING -> MessagingWorkload::new;
            case SQL -> stage -> new SqlWorkload(stage, "on");
            case SQL_ASYNC -> stage -> new SqlWorkload(stage, "local");
            case ZOOKEEPER -> ZooKeeperWorkload::new;
            case AUTOSCALE -> AutoscaleWorkload::new;
            case RELEASES -> ReleaseWorkload::new;
            case JOBS -> JobWorkload::new;
            case TELEMETRY -> TelemetryWorkload::new;
            case PIPELINE -> PipelineWorkload::new;
        };
    }

    public static WorkloadKind parse(String word) {
        return Arrays.stream(values())
                .filter(kind -> kind.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new ChaosFailure("There is no workload '" + word + "': choose from "
                        + Arrays.stream(values()).map(WorkloadKind::word).toList()));
    }

    /** They run on three hosts, with TLS and access control. The others have no credentials for that. */
    public static List<WorkloadKind> ofApplications() {
        return List.of(RELEASES, JOBS, TELEMETRY, PIPELINE);
    }

    /** The default workloads. Brokers would take most of a small machine. */
    public static List<WorkloadKind> usual() {
        return List.of(KV, TXN, LOCK, WATCH, LEASE);
    }
}
