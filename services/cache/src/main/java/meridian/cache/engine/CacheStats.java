package meridian.cache.engine;

import java.util.IdentityHashMap;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counters since the start. Written by the shard's thread; other threads may read slightly stale values. */
public final class CacheStats {
    long commands;
    long connections;
    long hits;
    long misses;
    long expired;
    long evicted;
    long refused;
    private long bytesIn;
    private long bytesOut;
    private final IdentityHashMap<Command, OfCommand> byCommand = new IdentityHashMap<>();

    /** One line of {@code INFO commandstats}. */
    public static final class OfCommand {
        long calls;
        long nanos;
        long rejected;
        long failed;

        public long errors() {
            return rejected + failed;
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=%d,failed_calls=%d",
                    calls,
                    nanos / 1000,
                    nanos / 1000.0 / Math.max(1, calls),
                    rejected,
                    failed);
        }
    }

    OfCommand of(Command command) {
        return byCommand.computeIfAbsent(command, _ -> new OfCommand());
    }

    /** By name. Only for the shard's thread. */
    public SortedMap<String, OfCommand> byCommand() {
        SortedMap<String, OfCommand> sorted = new TreeMap<>();
        byCommand.forEach((command, counts) -> sorted.put(command.name(), counts));
        return sorted;
    }

    /** The other counters are also metrics, which must not decrease. */
    public void resetCommands() {
        byCommand.clear();
    }

    public void transferred(int in, int out) {
        bytesIn += in;
        bytesOut += out;
    }

    public long bytesIn() {
        return bytesIn;
    }

    public long bytesOut() {
        return bytesOut;
    }

    void polled(boolean found) {
        if (found) {
            hits++;
        } else {
            misses++;
        }
    }

    public long commands() {
        return commands;
    }

    public long connections() {
        return connections;
    }

    public long hits() {
        return hits;
    }

    public long misses() {
        return misses;
    }

    public long expired() {
        return expired;
    }

    public long evicted() {
        return evicted;
    }

    /** Commands denied by access control. */
    public long refused() {
        return refused;
    }
}
