package meridian.telemetry.ingest;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Ticker;

/**
 * Counts what has happened to telemetry since the node has started.
 *
 * @param refused requests that their senders should repeat
 * @param dropped items that are lost
 * @param notForwarded requests that the other endpoint will not get
 * @param denied requests without a valid token, or without the permission
 */
public record Counters(Counter receivedBytes, Counter refused, Counter dropped, Counter notForwarded, Counter denied) {

    public Counters(Ticker ticker) {
        this(new Counter(ticker), new Counter(ticker), new Counter(ticker), new Counter(ticker), new Counter(ticker));
    }

    /** A total that remembers when it has last grown. */
    public static final class Counter {
        private static final Duration RECENT = Duration.ofMinutes(5);

        private final Ticker ticker;
        private final AtomicLong total = new AtomicLong();
        private volatile long grownNanos;

        private Counter(Ticker ticker) {
            this.ticker = ticker;
        }

        public void add(long amount) {
            if (amount > 0) {
                grownNanos = ticker.nanos();
                total.addAndGet(amount);
            }
        }

        public long total() {
            return total.get();
        }

        public boolean hasGrownRecently() {
            return total() > 0 && ticker.since(grownNanos).compareTo(RECENT) < 0;
        }
    }
}
