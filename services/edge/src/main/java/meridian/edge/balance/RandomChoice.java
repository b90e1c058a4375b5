package meridian.edge.balance;

/** Any, the heavier ones more often. */
record RandomChoice(Shares shares, SplitMix dice) implements Balancer {
    @Override
    public Endpoint choose(int hash) {
        shares.refresh();
        return shares.get(shares.at(dice.roll()));
    }
}
