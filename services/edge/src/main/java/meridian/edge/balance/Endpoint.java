package meridian.edge.balance;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An upstream endpoint and its statistics, shared by all event loops. It outlives balancers, so its statistics survive
 * changes of the endpoint set.
 */
public final class Endpoint {
    private static final long SINCE_EVER = Long.MIN_VALUE;

    /** The initial fraction of a new endpoint's share; without requests it would never warm up. */
    private static final double WARMTH_MIN = 0.1;

    /** The minimum weight of each response in the averages. */
    private static final float STEP = 0.05f;

    /** The same for slower-than-usual responses, to detect degradation early. */
    private static final float PEAK_STEP = 0.25f;

    /** One fewer in flight, and one more completed. */
    private static final long ANSWERED = (1L << Integer.SIZE) - 1;

    private volatile EndpointInfo place;

    /** Requests in flight in the lower half, and completed requests in the upper half. */
    private final AtomicLong requests = new AtomicLong();

    private final Average latency;
    private final Average errors;
    private volatile long joined = SINCE_EVER;
    private volatile Capacity capacity = Capacity.UNKNOWN;

    public Endpoint(EndpointInfo place) {
        this(place, BalanceConfig.DECAY);
    }

    /** @param decay how long it remembers latencies and errors, see {@link BalanceConfig#decay} */
    public Endpoint(EndpointInfo place, Duration decay) {
        this.place = place;
        this.latency = new Average(decay);
        this.errors = new Average(decay);
    }

    public EndpointInfo place() {
        return place;
    }

    /** Updates weight and region, for balancers created from now on. */
    public void placed(EndpointInfo newest) {
        place = newest;
    }

    public int inFlight() {
        return (int) requests.get();
    }

    /** Records the start of a request. */
    public void began() {
        requests.getAndIncrement();
    }

    /** Records the end of a request that says nothing about the endpoint, such as one whose client disconnected. */
    public void ended() {
        requests.getAndDecrement();
    }

    /**
     * Records the end of a request.
     *
     * @param now the ticker's nanoseconds
     * @param latencyNanos how long the endpoint took to respond or fail
     */
    public void ended(long now, long latencyNanos, boolean failed) {
        requests.getAndAdd(failed ? -1 : ANSWERED);
        errors.add(now, failed ? 1 : 0, STEP);
        float known = latency.value();
        boolean isSlow = known > 0 && latencyNanos > known;
        // An endpoint that fails immediately must not look fast.
        if (isSlow || !failed) {
            latency.add(now, (float) latencyNanos, known == 0 ? 1 : isSlow ? PEAK_STEP : STEP);
        }
    }

    /** Begins slow start for a new or recovered endpoint. Otherwise it has its full share. */
    public void joined(long now) {
        joined = now;
    }

    /**
     * Records its node's load report.
     *
     * @param cpu utilization, from 0 to 1
     * @param load running or runnable threads per processor
     */
    public void reported(long now, double cpu, double load) {
        capacity = capacity.next(now, (int) (requests.get() >>> Integer.SIZE), Math.max(cpu, load));
    }

    /** Its latency, or 0 if unknown; decays while it gets no requests, so that it is tried again. */
    public double latencyNanos(long now) {
        return latency.faded(now);
    }

    /** Its recent error rate, from 0 to 1; decays while it gets no requests. */
    public double errorRate(long now) {
        return errors.faded(now);
    }

    /** Like {@link #latencyNanos}, as of the last response. */
    double lastLatencyNanos() {
        return latency.value();
    }

    int weight() {
        return Math.max(1, place.weight());
    }

    /** The slow start factor, from just above 0 to 1. */
    double warmth(long now, Duration slowStart) {
        long since = joined;
        if (since == SINCE_EVER || now - since >= slowStart.toNanos()) {
            return 1;
        }
        return Math.max(WARMTH_MIN, (double) (now - since) / slowStart.toNanos());
    }

    Capacity capacity() {
        return capacity;
    }

    @Override
    public String toString() {
        return place.address().toString();
    }
}
