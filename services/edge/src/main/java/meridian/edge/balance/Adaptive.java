package meridian.edge.balance;

/**
 * The one that will probably answer first: by its requests in flight for its share, its latency, and how many tries a
 * request needs there. Small differences in latency and errors count for nothing: they are chance, and who is preferred for
 * them gets too many requests.
 */
final class Adaptive extends LeastCost {
    /** Up to so many times slower than the fastest one is ordinary. */
    private static final double SLOWNESS_ORDINARY = 2;

    private static final double ERRORS_ORDINARY = 0.1;

    /** One that always fails is as bad as one that takes this many times longer. */
    private static final double TRIES_MAX = 100;

    Adaptive(Shares shares, SplitMix dice) {
        super(shares, dice);
    }

    /** The latency that is still ordinary. */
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
