package meridian.edge.service;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.base.Ticker;
import meridian.edge.request.Reply;
import org.jspecify.annotations.Nullable;

/** Circuit breaker for a service: limits its requests in flight. */
final class CircuitBreaker {
    private static final int ALL = 100;

    private final String service;
    private final Ticker ticker;
    private final AtomicInteger active = new AtomicInteger();
    private final AtomicInteger retries = new AtomicInteger();
    private volatile Bounds bounds;

    private record Bounds(
            int requestsMax,
            RetryConfig retries,
            @Nullable ConcurrencyLimit concurrency,
            Reply tooMany,
            Reply tooSlow) {}

    CircuitBreaker(String service, ServiceConfig config, Ticker ticker) {
        this.service = service;
        this.ticker = ticker;
        this.bounds = bounds(config, null);
    }

    void configure(ServiceConfig config) {
        bounds = bounds(config, bounds.concurrency);
    }

    private Bounds bounds(ServiceConfig config, @Nullable ConcurrencyLimit known) {
        ConcurrencyLimit concurrency = known != null && config.concurrency().equals(Optional.of(known.config()))
                ? known
                : config.concurrency()
                        .map(settings -> new ConcurrencyLimit(settings, ticker))
                        .orElse(null);
        int most = config.breaker().requestsMax();
        return new Bounds(
                most,
                config.retries(),
                concurrency,
                refusal("The service " + service + " has as many requests in flight as breaker.requests-max allows ("
                        + most + "): try again soon."),
                refusal("The service " + service
                        + " responds more slowly than it can, so its concurrency limit was lowered: try again soon."));
    }

    static Reply refusal(String text) {
        return Reply.of(HttpResponseStatus.SERVICE_UNAVAILABLE, text).with(HttpHeaderNames.RETRY_AFTER, 1);
    }

    /**
     * Admits a request, or returns the refusal.
     *
     * @param share the percentage of the limits available to it
     */
    @Nullable
    Reply enter(int share, boolean isRetry) {
        Bounds now = bounds;
        long next = active.incrementAndGet();
        if (next * ALL > (long) now.requestsMax * share) {
            active.decrementAndGet();
            return now.tooMany;
        }
        if (now.concurrency != null && next * ALL > (long) now.concurrency.current() * share) {
            active.decrementAndGet();
            return now.tooSlow;
        }
        if (isRetry) {
            retries.incrementAndGet();
        }
        return null;
    }

    void leave(boolean isRetry) {
        active.decrementAndGet();
        if (isRetry) {
            retries.decrementAndGet();
        }
    }

    void responded(long now, long latencyNanos) {
        ConcurrencyLimit concurrency = bounds.concurrency;
        if (concurrency != null) {
            concurrency.responded(now, latencyNanos, active.get());
        }
    }

    /** Always true with a budget of 100 %: the caller is not active now, but will be both active and a retry. */
    boolean mayRetry() {
        RetryConfig config = bounds.retries;
        long share = (active.get() + 1L) * config.budgetPercent() / ALL;
        return retries.get() + 1 <= Math.max(share, config.budgetMin());
    }

    int active() {
        return active.get();
    }

    int retries() {
        return retries.get();
    }

    /** The lower of the configured and the adaptive limit. */
    int limit() {
        Bounds now = bounds;
        return now.concurrency == null ? now.requestsMax : Math.min(now.requestsMax, now.concurrency.current());
    }
}
