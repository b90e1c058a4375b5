package meridian.spaces;

import java.time.Duration;
import meridian.base.Encryption;
import meridian.component.ReplicaVerifier;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import meridian.store.rocks.StorageConfig;

/**
 * The {@code spaces} section.
 *
 * @param refresh how often a replica polls its leader's progress in a multi-region cluster
 */
public record SpacesConfig(
        int max,
        long memory,
        Duration refresh,
        int paxosRequestsMax,
        Duration paxosTombstones,
        Duration replaceAfter,
        int replicasMax,
        long splitSize,
        ReplicaVerifier.Schedule verification) {
    private static final long MEMORY_MIN = 4 << 20;

    public SpacesConfig {
        if (memory < MEMORY_MIN) {
            throw new IllegalArgumentException("spaces.memory is " + memory + ": it must be at least 4MiB");
        }
    }

    static SpacesConfig read(Fields fields) {
        return new SpacesConfig(
                fields.value(
                        "max",
                        Kinds.COUNT_OR_NONE,
                        "15",
                        "Maximum number of spaces besides the default one. Each has its own log and its own fsyncs."),
                fields.value(
                        "memory", Kinds.BYTES, "16MiB", "Write buffer and caches of each replica of a space or shard."),
                fields.value(
                        "refresh",
                        Kinds.PERIOD,
                        "250ms",
                        "How often each replica polls its leader's progress in a multi-region cluster. A read is served immediately if it allows a staleness of this plus two linearizable reads."),
                fields.value(
                        "paxos-requests-max",
                        Kinds.COUNT,
                        "1024",
                        "Maximum in-flight reads and writes per node in one Paxos space."),
                fields.value(
                        "paxos-tombstones",
                        Kinds.PERIOD,
                        "10m",
                        "Minimum retention of tombstones in a Paxos space, and the approximate interval of their collection."),
                fields.value(
                        "replace-after",
                        Kinds.PERIOD,
                        "10m",
                        "A member that a majority has not reached for this time loses its votes in spaces, where other nodes can take them."),
                fields.value(
                        "replicas-max",
                        Kinds.COUNT,
                        "64",
                        "No shard is created or split if a node would then have more replicas. Healing may exceed it."),
                fields.value(
                        "split-size",
                        Kinds.BYTES,
                        "4GiB",
                        "A larger shard is split in two. While its space has fewer shards than the cluster has nodes, a sixteenth of this suffices."),
                new ReplicaVerifier.Schedule(
                        fields.value(
                                "verify-every",
                                Kinds.PERIOD_OR_NONE,
                                "5m",
                                "The pause between comparisons of the replicas of each space, and of a persistent cache. With much data it is longer, so that they take at most 2 % of the time. 0s: never."),
                        fields.value(
                                "verify-rate",
                                Kinds.BYTES,
                                "8MiB",
                                "Bytes per second that a replica reads for a comparison.")));
    }

    StorageConfig storage(Encryption encryption) {
        return new StorageConfig(memory / 2, memory * 3 / 8, memory / 8, 2).with(encryption);
    }
}
