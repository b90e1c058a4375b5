package meridian.net;

import java.time.Duration;
import java.util.Map;
import meridian.base.LruMap;
import meridian.base.Rate;
import meridian.base.RateLimiter;
import meridian.base.Ticker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rate-limits warnings about peers and unauthenticated clients: once a minute per cause and origin. */
final class WarningLimiter {
    /** The cause, as a message prefix that the origin follows. */
    enum Cause {
        UNREACHABLE("cannot connect to"),
        UNWELCOME("refused a connection from"),
        BROKEN_HANDSHAKE("closed a connection without a proper handshake from"),
        SLOW_HANDSHAKE("closed a connection that took too long from"),
        TOO_MANY_HANDSHAKES("closed a connection over the limit from"),
        MISBEHAVIOUR("closed the connection with");

        private final String text;

        Cause(String text) {
            this.text = text;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(WarningLimiter.class);
    private static final Rate RATE = new Rate(1, Duration.ofMinutes(1), 1);
    private static final int REMEMBERED_MAX = 1_024;

    private final Ticker ticker;
    private final Map<Warning, RateLimiter> limiters = new LruMap<>(REMEMBERED_MAX);

    WarningLimiter(Ticker ticker) {
        this.ticker = ticker;
    }

    /** @param origin a peer or a host, without anything that changes from one attempt to the next */
    void warn(Cause cause, String origin, String reason) {
        if (isNews(new Warning(cause, origin))) {
            LOG.warn("{} {}: {}", cause.text, origin, reason);
        } else {
            LOG.debug("{} {}: {}", cause.text, origin, reason);
        }
    }

    private synchronized boolean isNews(Warning warning) {
        long now = ticker.nanos();
        return limiters.computeIfAbsent(warning, _ -> new RateLimiter(RATE, now))
                .allows(now);
    }

    private record Warning(Cause cause, String origin) {}
}
