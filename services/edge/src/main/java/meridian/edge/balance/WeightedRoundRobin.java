package meridian.edge.balance;

import java.util.concurrent.atomic.AtomicLong;
import meridian.base.SplitMix;

/**
 * Weighted round robin. Turns are golden-ratio steps around a circle that the endpoints divide by weight. That spreads
 * an endpoint's turns as evenly as possible: the gaps between them have at most three lengths (the three-gap theorem).
 * Event loops share only the turn counter.
 */
final class WeightedRoundRobin implements Balancer {
    /** The golden ratio's fractional part, scaled to the range of a long. */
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
