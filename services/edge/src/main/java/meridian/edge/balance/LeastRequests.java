package meridian.edge.balance;

/** The one with the fewest requests in flight for its share. */
final class LeastRequests extends LeastCost {
    LeastRequests(Shares shares, SplitMix dice) {
        super(shares, dice);
    }

    @Override
    double cost(Endpoint endpoint, double share, long now, double measure) {
        return endpoint.inFlight() / share;
    }
}
