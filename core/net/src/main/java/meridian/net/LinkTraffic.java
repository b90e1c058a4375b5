package meridian.net;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** A link's traffic counters and round-trip time. The link's event loop writes, any thread reads. */
final class LinkTraffic {
    private static final long UNKNOWN = -1;

    /** A new sample has a weight of 1/8, as in TCP (RFC 6298). */
    private static final int SMOOTHING = 8;

    private final LongAdder bytesSent = new LongAdder();
    private final LongAdder bytesReceived = new LongAdder();
    private final LongAdder connections = new LongAdder();
    private final AtomicLong roundTripNanos = new AtomicLong(UNKNOWN);

    void sent(long bytes) {
        bytesSent.add(bytes);
    }

    void received(long bytes) {
        bytesReceived.add(bytes);
    }

    /** The route to the peer may have changed. */
    void connected() {
        connections.increment();
        roundTripNanos.set(UNKNOWN);
    }

    void measured(long nanos) {
        long smoothed = roundTripNanos.get();
        roundTripNanos.set(smoothed == UNKNOWN ? nanos : smoothed + (nanos - smoothed) / SMOOTHING);
    }

    long bytesSent() {
        return bytesSent.sum();
    }

    long bytesReceived() {
        return bytesReceived.sum();
    }

    long reconnects() {
        return Math.max(0, connections.sum() - 1);
    }

    Optional<Duration> roundTrip() {
        long nanos = roundTripNanos.get();
        return nanos == UNKNOWN ? Optional.empty() : Optional.of(Duration.ofNanos(nanos));
    }
}
