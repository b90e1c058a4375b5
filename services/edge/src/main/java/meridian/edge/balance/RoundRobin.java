package meridian.edge.balance;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.base.SplitMix;

/** Round robin, ignoring weights. An endpoint in slow start skips turns, which go to others at random. */
final class RoundRobin implements Balancer {
    private final Shares shares;
    private final SplitMix dice;
    private final Duration slowStart;
    private final AtomicInteger turn = new AtomicInteger();

    /** @param shares equal, except for endpoints in slow start */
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
