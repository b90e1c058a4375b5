package meridian.edge.balance;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** Each in turn, whatever its weight. One that warms up lets turns pass, which others get at random. */
final class RoundRobin implements Balancer {
    private final Shares shares;
    private final SplitMix dice;
    private final Duration slowStart;
    private final AtomicInteger turn = new AtomicInteger();

    /** @param shares equal ones, but for those who warm up */
    RoundRobin(Shares shares, SplitMix dice, Duration slowStart) {
        this.shares = shares;
        this.dice = dice;
        this.slowStart = slowStart;
    }

    @Override
    public Endpoint choose(int hash) {
        long now = shares.refresh();
        Endpoint next = shares.get(Integer.remainderUnsigned(turn.getAndIncrement(), shares.size()));
        double warmth = next.warmth(now, slowStart);
        return warmth == 1 || dice.roll() < warmth ? next : shares.get(shares.at(dice.roll()));
    }
}
