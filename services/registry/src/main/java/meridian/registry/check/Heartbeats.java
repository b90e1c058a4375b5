package meridian.registry.check;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import meridian.base.Ticker;
import meridian.registry.catalog.Ref;

/** When this node last received a heartbeat for each TTL check. Heartbeats are not replicated. */
final class Heartbeats {
    static final Duration TICK = Duration.ofMillis(250);

    private static final Duration TICK_GAP_MAX = Duration.ofSeconds(1);

    private final Ticker ticker;
    private final Map<Ref, Long> received = new HashMap<>();
    private long ticked;

    /** Clients could not reach this node before, so no TTL is counted from an earlier time. */
    private long runningSince;

    Heartbeats(Ticker ticker) {
        this.ticker = ticker;
        this.ticked = ticker.nanos();
        this.runningSince = ticked;
    }

    /** Must be called every {@link #TICK}, to detect pauses of this node. */
    synchronized void tick() {
        long now = ticker.nanos();
        runningSince = now - ticked > TICK_GAP_MAX.toNanos() ? now : runningSince;
        ticked = now;
    }

    synchronized void record(Ref check) {
        received.put(check, ticker.nanos());
    }

    synchronized void forget(Ref check) {
        received.remove(check);
    }

    synchronized long remainingMillis(Ref check, long ttlMillis) {
        tick();
        return ttlMillis
                - Math.min(
                        ticker.since(runningSince).toMillis(),
                        ticker.since(received.getOrDefault(check, runningSince)).toMillis());
    }
}
