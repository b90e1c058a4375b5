package meridian.edge.guard;

import java.util.Optional;
import meridian.base.Clock;
import meridian.base.Disk;
import meridian.base.Randomness;
import meridian.base.Rate;
import meridian.base.RateLimiter;
import meridian.base.Ticker;

/** The external dependencies of guards. */
public record Ports(Clock clock, Ticker ticker, Randomness randomness, Disk disk, Optional<ClusterUsers> users) {
    RateLimiter rateLimiter(Rate rate, int clientsMax) {
        return new RateLimiter(rate, clientsMax, ticker.nanos(), randomness.nextLong());
    }
}
