package meridian.edge.balance;

import meridian.base.SplitMix;

/** Least requests: the endpoint with the fewest requests in flight relative to its share. */
final class LeastRequests extends LeastCost {
    LeastRequests(Shares shares, SplitMix dice) {
        super(shares, dice);
    }

    @Override
    double cost(Endpoint endpoint, double share, long now, double measure) {
        return endpoint.inFlight() / share;
    }
}
