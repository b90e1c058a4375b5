package meridian.sso;

import static meridian.server.Refusal.Code.BUSY;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import meridian.base.AddressBlock;
import meridian.base.Environment;
import meridian.base.Rate;
import meridian.base.RateLimiter;
import meridian.base.Ticker;
import meridian.server.Refusal;

/** Limits the requests that unauthenticated clients cause at providers. A provider that throttles the cluster would fail the renewals too. */
final class LoginLimits {
    private static final int IN_PROGRESS_MAX = 64;
    private static final int CLIENTS_MAX = 4096;

    /** One address may use this part of each limit. */
    private static final int SHARES = 8;

    private final Ticker ticker;
    private final RateLimiter ofAll;
    private final RateLimiter ofEach;
    private final List<AddressBlock> inProgress = new ArrayList<>();

    LoginLimits(int perMinute, Environment environment) {
        ticker = environment.ticker();
        ofAll = new RateLimiter(perMinute(perMinute), ticker.nanos());
        ofEach = new RateLimiter(
                perMinute(Math.ceilDiv(perMinute, SHARES)),
                CLIENTS_MAX,
                ticker.nanos(),
                environment.randomness().nextLong());
    }

    private static Rate perMinute(int count) {
        return new Rate(count, Duration.ofMinutes(1), count);
    }

    <T> T run(String from, Supplier<T> request) {
        AddressBlock client = AddressBlock.of(from);
        enter(client);
        try {
            return request.get();
        } finally {
            leave(client);
        }
    }

    private synchronized void enter(AddressBlock client) {
        if (inProgress.size() >= IN_PROGRESS_MAX
                || Collections.frequency(inProgress, client) >= IN_PROGRESS_MAX / SHARES
                || ofEach.take(client.prefix(), ticker.nanos()) > 0
                || !ofAll.allows(ticker.nanos())) {
            throw new Refusal(BUSY, "There are too many logins (sso.logins-per-minute): try again in a minute.");
        }
        inProgress.add(client);
    }

    private synchronized void leave(AddressBlock client) {
        inProgress.remove(client);
    }
}
