package meridian.time.ntp;

import java.net.InetAddress;
import java.util.Map;
import meridian.base.AddressBlock;
import meridian.base.LruMap;
import meridian.base.Rate;
import meridian.base.RateLimiter;

/**
 * Per-client rate limit: a number of responses per second, then one RATE kiss-o'-death per second. IPv6 clients are
 * identified by /64 prefix, since one host has all of it.
 */
final class ClientRateLimit {
    /** Beyond this the least recently seen client is evicted. */
    static final int CLIENTS_MAX = 4_096;

    private static final Rate REFUSALS = Rate.perSecond(1);

    private final Rate rate;
    private final Map<AddressBlock, Client> clients = new LruMap<>(CLIENTS_MAX);

    ClientRateLimit(int perSecond) {
        this.rate = Rate.perSecond(perSecond);
    }

    Grant request(InetAddress client, long tick) {
        Client limits = clients.computeIfAbsent(
                AddressBlock.of(client), _ -> new Client(new RateLimiter(rate, tick), new RateLimiter(REFUSALS, tick)));
        if (limits.answers.allows(tick)) {
            return Grant.ANSWER;
        }
        return limits.refusals.allows(tick) ? Grant.REFUSAL : Grant.SILENCE;
    }

    /** What a client gets. */
    enum Grant {
        ANSWER,
        REFUSAL,
        SILENCE
    }

    private record Client(RateLimiter answers, RateLimiter refusals) {}
}
