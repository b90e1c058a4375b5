package meridian.spaces;

import java.time.Duration;
import meridian.component.ReplicaVerifier;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * The {@code spaces} section.
 *
 * @param refresh how often a replica polls its leader's progress in a multi-region cluster
 */
public record SpacesConfig(
        int max,

        Duration refresh,
        int paxosRequestsMax,
        Duration paxosTombstones,
        Duration replaceAfter,
        int replicasMax,
        long splitSize,
        int splitRequests,
        Duration mergeAfter,
        Duration history,
        ReplicaVerifier.Schedule verification) {

    static SpacesConfig read(Fields fields) {
        return new SpacesConfig(
                fields.value(
                        "max",
                        Kinds.COUNT_OR_NONE,
                        "15",
                        "Maximum number of spaces besides the default one. Each has its own log and its own fsyncs."),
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
                        "A member that a majority has not reached for this time loses its votes in spaces, also in the default one, where other nodes can take them."),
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
                fields.value(
                        "split-requests",
                        Kinds.COUNT,
                        "5000",
                        "A shard with more requests per second, averaged over about half a minute, is split if a key divides them, until its space has a busy shard for each node."),
                fields.value(
                        "merge-after",
                        Kinds.PERIOD_OR_NONE,
                        "2h",
                        "Neighbouring shards are merged when they have been small and quiet for this time, and together have at most a 256th of split-size. 0s: never."),
                fields.value(
                        "history",
                        Kinds.PERIOD_OR_NONE,
                        "1h",
                        "How long a sharded space keeps overwritten and deleted values, for watches and reads of past revisions. 0s: until a manual compaction."),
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
}
