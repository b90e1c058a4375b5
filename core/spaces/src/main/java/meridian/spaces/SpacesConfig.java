package meridian.spaces;

import java.time.Duration;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import meridian.store.rocks.StorageConfig;

/**
 * The section {@code spaces}.
 *
 * @param refresh how often a replica asks how far its leader is, where there are several regions
 */
public record SpacesConfig(int max, long memory, Duration refresh, int paxosRequestsMax, Duration paxosTombstones) {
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
                        "How many there may be besides the default one. Each has a log of its own, with its own fsyncs."),
                fields.value("memory", Kinds.BYTES, "16MiB", "Write buffer and caches of each space."),
                fields.value(
                        "refresh",
                        Kinds.PERIOD,
                        "250ms",
                        "Where there are several regions, each replica asks so often how far its leader is. A read is answered at once if it allows an age of this and two linearizable reads."),
                fields.value(
                        "paxos-requests-max",
                        Kinds.COUNT,
                        "1024",
                        "Reads and writes that a node has under way in one Paxos space."),
                fields.value(
                        "paxos-tombstones",
                        Kinds.PERIOD,
                        "10m",
                        "A Paxos space remembers a deleted key for so long at least, and looks for older ones about as often."));
    }

    StorageConfig storage() {
        return new StorageConfig(memory / 2, memory * 3 / 8, memory / 8, 2);
    }
}
