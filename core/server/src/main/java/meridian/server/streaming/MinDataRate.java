package meridian.server.streaming;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import meridian.base.Ticker;

/**
 * A minimum data rate for one request. It may fall behind that rate by the read timeout, or by much less while other requests
 * wait for its thread.
 */
final class MinDataRate {
    private static final long NANOS_PER_BYTE = 1_000_000_000 / (16 << 10);
    private static final long SATURATED_TIMEOUT_NANOS = 2_000_000_000;
    private static final long CHECK_INTERVAL_NANOS = 250_000_000;

    private final Ticker ticker;
    private final long timeout;
    private final BooleanSupplier saturated;

    /** The time waited for the client, less the time that its bytes may take. */
    private long behind;

    interface Wait {
        /** Returns whether it arrived in time. */
        boolean atMost(long nanos) throws InterruptedException;
    }

    MinDataRate(Ticker ticker, Duration timeout, BooleanSupplier saturated) {
        this.ticker = ticker;
        this.timeout = timeout.toNanos();
        this.saturated = saturated;
    }

    void moved(int bytes) {
        behind = Math.max(0, behind) - bytes * NANOS_PER_BYTE;
    }

    void await(Wait wait) throws IOException {
        long begin = ticker.nanos() - behind;
        try {
            boolean arrived;
            do {
                arrived = wait.atMost(Math.clamp(timeout - behind, 1, CHECK_INTERVAL_NANOS));
                behind = ticker.nanos() - begin;
                if ((!arrived && behind >= timeout)
                        || (behind >= SATURATED_TIMEOUT_NANOS && saturated.getAsBoolean())) {
                    throw new SocketTimeoutException("the client is too slow");
                }
            } while (!arrived);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the node is stopping", e);
        }
    }
}
