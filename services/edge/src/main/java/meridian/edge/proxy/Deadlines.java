package meridian.edge.proxy;

import java.time.Duration;
import meridian.base.Ticker;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The waits of one event loop that have an end. Each request moves several of them, so moving one is only a field that
 * is written; all are looked at ten times a second, and none ends more precisely than that.
 */
public final class Deadlines {
    private static final Logger LOG = LoggerFactory.getLogger(Deadlines.class);
    static final Duration EVERY = Duration.ofMillis(100);

    /** Whoever looks so late was held up himself, and has not read yet what came meanwhile. */
    private static final long LATE_NANOS = 2 * EVERY.toNanos();

    /** What an end is that never comes. */
    private static final long NEVER_NANOS = Duration.ofDays(365).toNanos();

    private final Ticker ticker;
    private @Nullable Deadline first;
    private long looked;
    private boolean isForgiving;

    /** Whoever makes them lets them look, on their loop, that often. */
    Deadlines(Ticker ticker) {
        this.ticker = ticker;
        this.looked = ticker.nanos();
    }

    public long now() {
        return ticker.nanos();
    }

    /** A wait without an end as yet. Whoever asks for one stops it when it is of no use any more. */
    Deadline begin(Runnable over) {
        Deadline deadline = new Deadline(over);
        deadline.next = first;
        if (first != null) {
            first.previous = deadline;
        }
        first = deadline;
        return deadline;
    }

    /** After a pause of ours the others get until the next look, but not after each of many. */
    void poll() {
        long now = now();
        isForgiving = now - looked > LATE_NANOS && !isForgiving;
        looked = now;
        if (!isForgiving) {
            endUntil(now);
        }
    }

    private void endUntil(long now) {
        Deadline deadline = first;
        while (deadline != null) {
            Deadline next = deadline.next;
            if (deadline.due - now <= 0) {
                deadline.clear();
                end(deadline);
            }
            deadline = next;
        }
    }

    /** One that fails must not keep the others waiting for ever. */
    private static void end(Deadline deadline) {
        try {
            deadline.over.run();
        } catch (RuntimeException e) {
            LOG.error("a delayed task failed", e);
        }
    }

    public final class Deadline {
        private final Runnable over;
        private long due;
        private @Nullable Deadline previous;
        private @Nullable Deadline next;

        private Deadline(Runnable over) {
            this.over = over;
            clear();
        }

        public void in(Duration timeout) {
            due = now() + timeout.toNanos();
        }

        void at(long tick) {
            due = tick;
        }

        public void clear() {
            due = now() + NEVER_NANOS;
        }

        void stop() {
            if (previous != null) {
                previous.next = next;
            } else if (first == this) {
                first = next;
            }
            if (next != null) {
                next.previous = previous;
            }
            previous = null;
            due = now() + NEVER_NANOS;
        }
    }
}
