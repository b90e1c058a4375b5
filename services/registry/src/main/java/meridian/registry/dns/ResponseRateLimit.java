package meridian.registry.dns;

import java.net.InetAddress;
import java.util.Arrays;
import meridian.base.AddressBlock;
import meridian.base.Randomness;
import meridian.base.Ticker;

/** Response rate limiting as in BIND, against amplification. Networks share a fixed table, so a flood takes no memory. */
final class ResponseRateLimit {
    private static final int SLOT_BITS = 14;

    private final int perSecond;
    private final Ticker ticker;
    private final long multiplier;
    private final int[] counts = new int[1 << SLOT_BITS];
    private long windowStart;

    enum Verdict {
        RESPOND,
        /** An empty, truncated response, with which a real client retries over TCP. */
        TRUNCATE,
        DROP
    }

    ResponseRateLimit(int perSecond, Ticker ticker, Randomness randomness) {
        this.perSecond = perSecond;
        this.ticker = ticker;
        this.multiplier = randomness.nextLong() | 1;
        this.windowStart = ticker.nanos();
    }

    synchronized Verdict admit(InetAddress client) {
        if (ticker.since(windowStart).toSeconds() >= 1) {
            Arrays.fill(counts, 0);
            windowStart = ticker.nanos();
        }
        long network = AddressBlock.of(client).prefix() >>> Byte.SIZE;
        int count = ++counts[(int) ((network * multiplier) >>> (Long.SIZE - SLOT_BITS))];
        return count <= perSecond ? Verdict.RESPOND : count % 2 == 0 ? Verdict.TRUNCATE : Verdict.DROP;
    }
}
