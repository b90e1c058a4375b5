package meridian.access;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import meridian.base.Rate;
import meridian.base.RateLimiter;
import meridian.base.Ticker;

/**
 * Limits the rate of refusals in the audit log. A client can cause any number of them, which must neither fill the disk
 * nor displace the other entries. The next recorded refusal includes the number of dropped ones.
 */
public final class RefusalLimit implements AuditTrail {
    static final int BURST = 1_000;
    static final Duration INTERVAL = Duration.ofMillis(100);

    private final AuditTrail log;
    private final Ticker ticker;
    private final BooleanSupplier diskFull;
    private final Bucket users;
    private final Bucket unauthenticated;

    /** @param diskFull while it is true, no refusal is recorded */
    public RefusalLimit(AuditTrail log, Ticker ticker, BooleanSupplier diskFull) {
        this.log = log;
        this.ticker = ticker;
        this.diskFull = diskFull;
        this.users = new Bucket();
        this.unauthenticated = new Bucket();
    }

    @Override
    public void record(AuditEntry entry) {
        if (entry.outcome() == AuditEntry.Outcome.REFUSED) {
            (entry.isUnauthenticated() ? unauthenticated : users).record(entry);
        } else {
            log.record(entry);
        }
    }

    @Override
    public boolean wantsWrites() {
        return log.wantsWrites();
    }

    private final class Bucket {
        private final RateLimiter limiter = new RateLimiter(new Rate(1, INTERVAL, BURST), ticker.nanos());
        private long dropped;

        synchronized void record(AuditEntry entry) {
            if (diskFull.getAsBoolean() || !limiter.allows(ticker.nanos())) {
                dropped++;
                return;
            }

            String reason =
                    dropped == 0 ? entry.reason() : "(" + dropped + " earlier refusals were dropped) " + entry.reason();
            log.record(new AuditEntry(
                    entry.user(), entry.from(), entry.action(), entry.target(), entry.outcome(), reason));
            dropped = 0;
        }
    }
}
