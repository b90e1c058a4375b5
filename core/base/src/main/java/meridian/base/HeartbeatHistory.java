package meridian.base;

import java.time.Duration;

/**
 * The intervals between a peer's heartbeats, and the suspicion level that follows from them (Hayashibara et al., "The φ
 * accrual failure detector"). One thread writes, any thread reads.
 */
public final class HeartbeatHistory {
    /** The weight of a new interval in the moving mean and variance. */
    private static final double WEIGHT = 0.05;

    /** A perfectly regular peer would otherwise be suspected at the slightest delay. */
    private static final double DEVIATION_MIN_NANOS = 100e6;

    /** A garbage collection of this length is not unusual, however rare it is. */
    private static final double ACCEPTABLE_PAUSE_NANOS = 1e9;

    private final Ticker ticker;
    private volatile double mean;
    private volatile double variance;
    private volatile long lastReceived;
    private long lastHeartbeat;

    public HeartbeatHistory(Duration interval, Ticker ticker) {
        this.ticker = ticker;
        this.mean = interval.toNanos();
        connected();
    }

    /** The time without a connection is not an interval. */
    public void connected() {
        lastHeartbeat = ticker.nanos();
        lastReceived = lastHeartbeat;
    }

    public void heartbeat() {
        long now = ticker.nanos();
        double oldMean = mean;
        double oldVariance = variance;
        double error = now - lastHeartbeat - oldMean;
        mean = oldMean + WEIGHT * error;
        variance = (1 - WEIGHT) * (oldVariance + WEIGHT * error * error);
        lastHeartbeat = now;
        lastReceived = now;
    }

    /** Any data shows that the peer is alive, and may have delayed its heartbeat. */
    public void received() {
        lastReceived = ticker.nanos();
    }

    /** −log10 of the probability that a live peer is silent this long, by a logistic approximation of the normal distribution. */
    public double phi() {
        double deviations = (ticker.nanos() - lastReceived - mean - ACCEPTABLE_PAUSE_NANOS)
                / Math.max(Math.sqrt(variance), DEVIATION_MIN_NANOS);
        double logit = deviations * (1.5976 + 0.070566 * deviations * deviations);
        return (Math.max(logit, 0) + Math.log1p(Math.exp(-Math.abs(logit)))) / Math.log(10);
    }
}
