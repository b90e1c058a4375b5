package meridian.registry.replica;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import meridian.base.Bytes;
import meridian.base.Ticker;
import meridian.registry.catalog.Session;
import meridian.registry.catalog.Stored;

/**
 * How long rows have been in their state, by the leader's monotonic clock. Timers are not replicated: a new leader starts
 * them again, so nothing expires early.
 */
public final class Timers {
    private final Ticker ticker;
    private Map<Version, Long> previous = new HashMap<>();
    private Map<Version, Long> current = new HashMap<>();
    private long term;

    private record Version(Bytes key, long index) {
        Version(Stored<?> row) {
            this(row.row().primaryKey(), row.modifyIndex());
        }
    }

    public Timers(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Begins a pass over the rows. A timer that the last pass did not read is stopped. */
    synchronized void beginPass(long leaderTerm) {
        previous = leaderTerm == term ? current : new HashMap<>();
        current = new HashMap<>();
        term = leaderTerm;
    }

    /** Starts the row's timer unless it runs. */
    synchronized boolean hasElapsed(Stored<?> row, Duration time) {
        long start = current.computeIfAbsent(new Version(row), key -> previous.getOrDefault(key, ticker.nanos()));
        return ticker.since(start).compareTo(time) >= 0;
    }

    public synchronized void renewIfSession(Stored<?> row) {
        if (row.row() instanceof Session) {
            current.put(new Version(row), ticker.nanos());
        }
    }
}
