package meridian.edge.balance;

import meridian.base.SplitMix;

/**
 * Power of two choices: the better of two endpoints drawn by weight. Nearly as good as the best of all, in constant
 * time.
 */
record TwoChoices(Shares shares, SplitMix dice, Cost cost) implements Balancer {
    @Override
    public Endpoint choose(int hash) {
        long now = shares.refresh();
        int one = shares.at(dice.roll());
        int other = shares.at(dice.roll());
        if (other == one) {
            // One more draw makes equal picks rare enough, and preserves the weights.
            other = shares.at(dice.roll());
        }
        return shares.get(cost(other, now) < cost(one, now) ? other : one);
    }

    private double cost(int index, long now) {
        return cost.of(shares.get(index), shares.of(index), now);
    }

    /** The latency for this request plus those in flight. */
    static double predictedNanos(Endpoint endpoint, double share, long now) {
        double latency = endpoint.latencyNanos(now);
        int inFlight = endpoint.inFlight();
        // If the latency is unknown, one request probes it; others wait for the result.
        return latency == 0 && inFlight > 0 ? Double.MAX_VALUE : latency * (1 + inFlight / share);
    }

    /** The cost of choosing an endpoint. */
    @FunctionalInterface
    interface Cost {
        /** @param share its relative share, where 1 is an equal share */
        double of(Endpoint endpoint, double share, long now);
    }
}
