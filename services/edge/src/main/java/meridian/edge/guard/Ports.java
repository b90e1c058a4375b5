package meridian.edge.guard;

import java.util.Optional;
import meridian.base.Clock;
import meridian.base.Disk;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.edge.quota.LocalQuotas;
import meridian.edge.quota.Quotas;

/** The external dependencies of guards. */
public record Ports(
        Clock clock, Ticker ticker, Randomness randomness, Disk disk, Quotas quotas, Optional<ClusterUsers> users) {
    /** With rate limits local to this machine. */
    public static Ports of(Clock clock, Ticker ticker, Randomness randomness, Disk disk, Optional<ClusterUsers> users) {
        return new Ports(clock, ticker, randomness, disk, new LocalQuotas(ticker, randomness), users);
    }
}
