package meridian.edge.proxy;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import meridian.base.OnDemandTimer;
import meridian.base.Ticker;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The timeouts of one event loop. Each request moves several, so moving one is only a field write; all are polled ten
 * times a second, which is their resolution.
 */
public final class Deadlines {
    private static final Logger LOG = LoggerFactory.getLogger(Deadlines.class);
    private static final Duration EVERY = Duration.ofMillis(100);

    /** A poll this late means that the loop was stalled, and has not yet read what arrived meanwhile. */
    private static final long LATE_NANOS = 2 * EVERY.toNanos();

    /** Stands for no deadline. */
    private static final long NEVER_NANOS = Duration.ofDays(365).toNanos();

    private final Ticker ticker;
    private final OnDemandTimer timer;
    private @Nullable Deadline first;
    private long polled;
    private boolean isForgiving;

    Deadlines(Ticker ticker, ScheduledExecutorService loop) {
        this.timer = new OnDemandTimer(task -> loop.schedule(task, EVERY.toNanos(), TimeUnit.NANOSECONDS), this::poll);
        this.ticker = ticker;
        this.polled = ticker.nanos();
    }

    public long now() {
        return ticker.nanos();
    }

    /** A timeout without a deadline yet. The caller stops it when it is no longer needed. */
    Deadline begin(Runnable over) {
        Deadline deadline = new Deadline(over);
        deadline.next = first;
        if (first != null) {
            first.previous = deadline;
        }
        first = deadline;
        timer.start();
        return deadline;
    }

    /** After a stall of the loop, peers get until the next poll, but not after each of many stalls. */
    private boolean poll() {
        long now = now();
        isForgiving = now - polled > LATE_NANOS && !isForgiving;
        polled = now;
        if (!isForgiving) {
            endUntil(now);
        }
        return first != null;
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

    /** A failing task must not keep the other timeouts from firing. */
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
