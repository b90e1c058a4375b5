package meridian.edge.balance;

import meridian.base.SplitMix;

/** Scans all endpoints and picks the one with the least cost; ties are broken randomly by share. */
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

    /** A value over all endpoints, computed once per choice. */
    double measure(Shares all) {
        return 1;
    }

    /** @param share its relative share, where 1 is an equal share */
    abstract double cost(Endpoint endpoint, double share, long now, double measure);
}
