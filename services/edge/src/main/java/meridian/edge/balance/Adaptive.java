package meridian.edge.balance;

import meridian.base.SplitMix;

/**
 * Adaptive balancer: picks the endpoint likely to respond first, by its weighted requests in flight, latency, and
 * expected attempts per request. Small differences in latency and errors are ignored as noise, since acting on them
 * overloads the preferred endpoint.
 */
final class Adaptive extends LeastCost {
    /** Latency up to this multiple of the fastest counts as normal. */
    private static final double SLOWNESS_ORDINARY = 2;

    private static final double ERRORS_ORDINARY = 0.1;

    /** An endpoint that always fails costs as much as one this many times slower. */
    private static final double TRIES_MAX = 100;

    Adaptive(Shares shares, SplitMix dice) {
        super(shares, dice);
    }

    /** The highest latency that counts as normal. */
    @Override
    double measure(Shares all) {
        double fastest = Double.MAX_VALUE;
        for (int i = 0; i < all.size(); i++) {
            double latency = all.get(i).lastLatencyNanos();
            fastest = latency > 0 ? Math.min(latency, fastest) : fastest;
        }
        return fastest * SLOWNESS_ORDINARY;
    }

    @Override
    double cost(Endpoint endpoint, double share, long now, double measure) {
        double slowness = Math.max(1, endpoint.latencyNanos(now) / measure);
        return slowness * tries(endpoint.errorRate(now)) * (1 + endpoint.inFlight() / share);
    }

    private static double tries(double errorRate) {
        return errorRate <= ERRORS_ORDINARY ? 1 : 1 / Math.max(1 / TRIES_MAX, 1 - errorRate);
    }
}
