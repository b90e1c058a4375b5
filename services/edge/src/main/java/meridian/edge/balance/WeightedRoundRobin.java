package meridian.edge.balance;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Each in turn, the heavier ones more often. Turns are steps of the golden ratio around a circle that the endpoints share
 * by weight. That spreads an endpoint's turns as evenly as can be: between them lie at most three different numbers of
 * others' turns (the three-gap theorem). Nothing but the number of the turn is shared between event loops.
 */
final class WeightedRoundRobin implements Balancer {
    /** The golden ratio's fraction, as a part of all values of a long. */
    private static final long STEP = 0x9e3779b97f4a7c15L;

    private final Shares shares;
    private final AtomicLong place = new AtomicLong();

    WeightedRoundRobin(Shares shares) {
        this.shares = shares;
    }

    @Override
    public Endpoint choose(int hash) {
        shares.refresh();
        return shares.get(shares.at(SplitMix.fraction(place.getAndAdd(STEP))));
    }
}
