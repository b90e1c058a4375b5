package meridian.edge.balance;

/** The better one of two drawn by weight: nearly as good as the best of all, and costs the same however many there are. */
record TwoChoices(Shares shares, SplitMix dice, Cost cost) implements Balancer {
    @Override
    public Endpoint choose(int hash) {
        long now = shares.refresh();
        int one = shares.at(dice.roll());
        int other = shares.at(dice.roll());
        if (other == one) {
            // Drawing once more is enough to make it rare that there is no choice, and keeps to the weights.
            other = shares.at(dice.roll());
        }
        return shares.get(cost(other, now) < cost(one, now) ? other : one);
    }

    private double cost(int index, long now) {
        return cost.of(shares.get(index), shares.of(index), now);
    }

    /** The latency, for this request and all who are there already. */
    static double predictedNanos(Endpoint endpoint, double share, long now) {
        double latency = endpoint.latencyNanos(now);
        int inFlight = endpoint.inFlight();
        // Where nothing is known one request finds out; more wait until it has.
        return latency == 0 && inFlight > 0 ? Double.MAX_VALUE : latency * (1 + inFlight / share);
    }

    /** How bad it would be to choose an endpoint. */
    @FunctionalInterface
    interface Cost {
        /** @param share what it should get next to the others, where 1 is an equal share */
        double of(Endpoint endpoint, double share, long now);
    }
}
