package meridian.spaces;

import java.time.Duration;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import meridian.store.rocks.StorageConfig;

/**
 * The {@code spaces} section.
 *
 * @param refresh how often a replica polls its leader's progress in a multi-region cluster
 */
public record SpacesConfig(
        int max, long memory, Duration refresh, int paxosRequestsMax, Duration paxosTombstones, Duration replaceAfter) {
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
                fields.value("memory", Kinds.BYTES, "16MiB", "Write buffer and caches of each space."),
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
                        "A member that a majority has not reached for this time loses its votes in spaces, where other nodes can take them."));
    }

    StorageConfig storage() {
        return new StorageConfig(memory / 2, memory * 3 / 8, memory / 8, 2);
    }
}
