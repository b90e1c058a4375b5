package meridian.edge.balance;

/** Looks at all endpoints and takes the one of least cost; of several such ones any, by their shares. */
abstract class LeastCost implements Balancer {
    private final Shares shares;
    private final SplitMix dice;

    LeastCost(Shares shares, SplitMix dice) {
        this.shares = shares;
        this.dice = dice;
    }

    @Override
    public final Endpoint choose(int hash) {
        long now = shares.refresh();
        double measure = measure(shares);
        long random = dice.next();
        double least = Double.POSITIVE_INFINITY;
        double tied = 0;
        int best = 0;
        for (int i = 0; i < shares.size(); i++) {
            double share = shares.of(i);
            double cost = cost(shares.get(i), share, now, measure);
            if (cost <= least) {
                tied = cost < least ? share : tied + share;
                least = cost;
                random = SplitMix.mix(random);
                best = SplitMix.fraction(random) * tied < share ? i : best;
            }
        }
        return shares.get(best);
    }

    /** Something about all endpoints that is found out once for each choice. */
    double measure(Shares all) {
        return 1;
    }

    /** @param share what it should get next to the others, where 1 is an equal share */
    abstract double cost(Endpoint endpoint, double share, long now, double measure);
}
