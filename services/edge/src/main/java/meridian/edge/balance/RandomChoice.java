package meridian.edge.balance;

import meridian.base.SplitMix;

/** Weighted random choice. */
record RandomChoice(Shares shares, SplitMix dice) implements Balancer {
    @Override
    public Endpoint choose(int hash) {
        shares.refresh();
        return shares.get(shares.at(dice.roll()));
    }
}
