package meridian.registry.dns;

import java.net.InetAddress;
import java.util.concurrent.atomic.AtomicIntegerArray;
import meridian.base.AddressBlock;
import meridian.base.Randomness;
import meridian.base.Rate;
import meridian.base.RateLimiter;
import meridian.base.Ticker;

/** Response rate limiting as in BIND, against amplification. Networks share a fixed table, so a flood takes no memory. */
final class ResponseRateLimit {
    private static final int NETWORKS_MAX = 1 << 14;

    private final Ticker ticker;
    private final RateLimiter limiter;

    /** Counts the limited responses by network, so that each network gets every second one truncated. */
    private final AtomicIntegerArray limited = new AtomicIntegerArray(NETWORKS_MAX);

    enum Verdict {
        RESPOND,
        /** An empty, truncated response, with which a real client retries over TCP. */
        TRUNCATE,
        DROP
    }

    ResponseRateLimit(int perSecond, Ticker ticker, Randomness randomness) {

        this.ticker = ticker;
        this.limiter = new RateLimiter(Rate.perSecond(perSecond), NETWORKS_MAX, ticker.nanos(), randomness.nextLong());
    }

    Verdict admit(InetAddress client) {
        long network = AddressBlock.of(client).prefix() >>> Byte.SIZE;
        if (limiter.take(network, ticker.nanos()) == 0) {
            return Verdict.RESPOND;
        }
        return limited.incrementAndGet(Math.floorMod(Long.hashCode(network), NETWORKS_MAX)) % 2 == 0
                ? Verdict.TRUNCATE
                : Verdict.DROP;
    }
}
