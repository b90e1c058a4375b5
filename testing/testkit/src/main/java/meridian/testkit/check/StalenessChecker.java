package meridian.testkit.check;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Checks bounded-staleness reads of one key: none misses a write acknowledged longer ago than its reported age. */
public final class StalenessChecker {
    private final NavigableMap<Duration, Long> acknowledged = new TreeMap<>();
    private final List<Read> reads = new ArrayList<>();

    /**
     * @param begin by the observer's clock, not a node's
     * @param revision of the value; 0 for none
     */
    public record Read(String node, Duration begin, long revision, Duration age, Duration maxAge) {}

    /** In the order of time. */
    public synchronized void wrote(Duration when, long revision) {
        acknowledged.put(
                when,
                Math.max(
                        revision,
                        acknowledged.isEmpty() ? 0 : acknowledged.lastEntry().getValue()));
    }

    public synchronized void read(Read read) {
        reads.add(read);
    }

    public synchronized List<Read> reads() {
        return List.copyOf(reads);
    }

    /** Throws on a violation. */
    public synchronized void require() {
        for (Read read : reads) {
            Map.Entry<Duration, Long> due = acknowledged.lowerEntry(read.begin.minus(read.age));
            if (read.age.compareTo(read.maxAge) > 0) {
                throw new AssertionError(read + " is older than allowed");
            }
            if (due != null && read.revision < due.getValue()) {
                throw new AssertionError(
                        read + " lacks revision " + due.getValue() + ", acknowledged at " + due.getKey());
            }
        }
    }
}
