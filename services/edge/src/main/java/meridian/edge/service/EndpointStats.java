package meridian.edge.service;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import meridian.component.GatewayLoad;

/** Outlier statistics of an endpoint: counters shared by all event loops, and the result of the last evaluation. */
final class EndpointStats {
    private final LongAdder ended = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder latencyNanos = new LongAdder();
    private final LongAdder responses = new LongAdder();
    private final LongAdder serverErrors = new LongAdder();
    private final LongAdder responseNanos = new LongAdder();
    private final AtomicInteger unansweredInRow = new AtomicInteger();

    private long endedBefore;
    private long failedBefore;
    private long latencyBefore;
    private volatile boolean known;
    private volatile double errorRate;
    private volatile double meanNanos;

    /** @return the number of consecutive requests without a usable response */
    int add(long latency, boolean isFailed, boolean isUnanswered) {
        ended.increment();
        if (isFailed) {
            failed.increment();
        } else {
            // An endpoint that fails immediately is not fast, and must not make the others look slow.
            latencyNanos.add(latency);
        }
        if (isUnanswered) {
            return unansweredInRow.incrementAndGet();
        }
        if (unansweredInRow.get() != 0) {
            unansweredInRow.set(0);
        }
        return 0;
    }

    void responded(long latency, boolean isServerError) {
        responses.increment();
        responseNanos.add(latency);
        if (isServerError) {
            serverErrors.increment();
        }
    }

    GatewayLoad.Responses responses() {
        // In this order, there are never more errors than responses.
        long errors = serverErrors.sum();
        return new GatewayLoad.Responses(responses.sum(), errors, responseNanos.sum() / 1e9);
    }

    /**
     * Evaluates the requests since the last call; one thread at a time.
     *
     * @return whether there were enough requests
     */
    boolean check(int requestsMin) {
        long endedNow = ended.sum();
        long since = endedNow - endedBefore;
        if (since < requestsMin) {
            return false;
        }
        long failedNow = failed.sum();
        long latencyNow = latencyNanos.sum();
        long responded = since - (failedNow - failedBefore);
        errorRate = since == 0 ? 0 : (double) (failedNow - failedBefore) / since;
        meanNanos = responded == 0 ? 0 : (double) (latencyNow - latencyBefore) / responded;
        known = true;
        endedBefore = endedNow;
        failedBefore = failedNow;
        latencyBefore = latencyNow;
        return true;
    }

    /** Resets the statistics after a period without requests. */
    void resetFailures() {
        unansweredInRow.set(0);
        check(0);
        known = false;
        errorRate = 0;
        meanNanos = 0;
    }

    /** Whether it has been evaluated since the start or the last reset. */
    boolean isKnown() {
        return known;
    }

    int unansweredInRow() {
        return unansweredInRow.get();
    }

    /** From 0 to 1. */
    double errorRate() {
        return errorRate;
    }

    /** Of successful responses; 0 if there were none. */
    double meanNanos() {
        return meanNanos;
    }

    long ended() {
        return ended.sum();
    }

    long failed() {
        return failed.sum();
    }
}
