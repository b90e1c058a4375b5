package meridian.edge.service;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import meridian.base.Ticker;

/**
 * Adaptive concurrency limit. It falls by the gradient between the minimum and the current latency, and rises slowly
 * while it is used (after the gradient algorithm of Netflix's concurrency-limits). The minimum is the lowest mean of a
 * window, not of a single request.
 */
final class ConcurrencyLimit {
    /** How long a minimum latency stays valid; twice that at most. */
    private static final Duration BELIEF = Duration.ofSeconds(30);

    private static final int SAMPLES_MIN = 10;
    private static final double FALL_MOST = 0.5;
    private static final double SMOOTHING = 0.2;
    private static final double RISE_LEAST = 4;

    private final ConcurrencyConfig config;
    private final LongAdder samples = new LongAdder();
    private final LongAdder nanos = new LongAdder();
    private final AtomicLong windowEnd;
    private volatile int current;

    private double limit;
    private double fastest = Double.MAX_VALUE;
    private double fastestBefore = Double.MAX_VALUE;
    private long minimumSince;
    private double limitToRestore;

    ConcurrencyLimit(ConcurrencyConfig config, Ticker ticker) {
        this.config = config;
        long now = ticker.nanos();
        this.windowEnd = new AtomicLong(now + config.window().toNanos());
        this.minimumSince = now;
        this.limit = config.limitMax();
        this.current = config.limitMax();
    }

    ConcurrencyConfig config() {
        return config;
    }

    int current() {
        return current;
    }

    /** @param active the number of requests in flight */
    void responded(long now, long latencyNanos, int active) {
        samples.increment();
        nanos.add(latencyNanos);
        long end = windowEnd.get();
        if (now - end >= 0
                && samples.sum() >= SAMPLES_MIN
                && windowEnd.compareAndSet(end, now + config.window().toNanos())) {
            move(now, active);
        }
    }

    private synchronized void move(long now, int active) {
        double mean = (double) nanos.sumThenReset() / Math.max(1, samples.sumThenReset());
        fastest = Math.min(fastest, mean);
        if (limitToRestore > 0) {
            limit = limitToRestore;
            limitToRestore = 0;
        }
        double gradient =
                Math.clamp(config.tolerance() * Math.min(fastest, fastestBefore) / Math.max(1, mean), FALL_MOST, 1);
        double target = limit * gradient + Math.max(RISE_LEAST, Math.sqrt(limit));
        boolean isUsed = active >= limit / 2;
        if (target < limit || isUsed) {
            limit += SMOOTHING * (target - limit);
        }
        limit = Math.clamp(limit, config.limitMin(), config.limitMax());
        if (now - minimumSince >= BELIEF.toNanos()) {
            pollAgain(now);
        }
        current = (int) limit;
    }

    /** Drains the queue for one window; otherwise queueing time would creep into the minimum latency. */
    private void pollAgain(long now) {
        minimumSince = now;
        fastestBefore = fastest;
        fastest = Double.MAX_VALUE;
        limitToRestore = limit;
        limit = Math.max(config.limitMin(), limit * FALL_MOST);
    }
}
