package meridian.edge.quota;

import meridian.base.Randomness;
import meridian.base.Ticker;

/** Rate limits local to this machine. */
public final class LocalQuotas implements Quotas {
    private final Ticker ticker;
    private final Randomness randomness;

    public LocalQuotas(Ticker ticker, Randomness randomness) {
        this.ticker = ticker;
        this.randomness = randomness;
    }

    @Override
    public Quota open(String name, Rate rate, int clientsMax) {
        return new LocalQuota(rate, clientsMax, ticker.nanos(), randomness.nextLong());
    }
}
