package meridian.net;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Limit;

/** A counter with an upper limit. Thread-safe and non-blocking. */
final class BoundedCounter {
    private final Limit limit;
    private final AtomicLong level = new AtomicLong();

    BoundedCounter(Limit limit) {
        this.limit = limit;
    }

    /** Increments the counter, or returns why the limit prevents it. */
    Optional<String> raise(long amount) {
        long raised = level.addAndGet(amount);
        if (limit.allows(raised)) {
            return Optional.empty();
        }
        level.addAndGet(-amount);
        return Optional.of(limit.exceeded(raised));
    }

    void lower(long amount) {
        level.addAndGet(-amount);
    }

    long level() {
        return level.get();
    }
}
