package meridian.cache.cluster;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls ten times a second while the cache is active, and twice a second while it is idle. */
final class PollTimer {
    static final Duration IDLE_INTERVAL = Duration.ofMillis(500);
    static final Duration INTERVAL = Duration.ofMillis(100);

    /** After this time the leader's next request is late. */
    static final Duration OVERDUE = IDLE_INTERVAL.plus(INTERVAL);

    private static final int POLLS_UNTIL_IDLE = 20;
    private static final Logger LOG = LoggerFactory.getLogger(PollTimer.class);

    private final EventLoop loop;
    private final AtomicInteger pollsUntilIdle = new AtomicInteger(POLLS_UNTIL_IDLE);
    private Runnable task = () -> {};
    private Future<?> next = new CompletableFuture<>();

    PollTimer(EventLoop loop) {
        this.loop = loop;
    }

    /** Call it on the loop. */
    void start(Runnable poll) {
        task = poll;
        poll(IDLE_INTERVAL);
    }

    /** Reports activity, from any thread. An idle timer polls at once. */
    void activate() {
        if (pollsUntilIdle.getAndSet(POLLS_UNTIL_IDLE) == 0 && !loop.isShuttingDown()) {
            loop.execute(() -> poll(IDLE_INTERVAL));
        }
    }

    /** Call it on the loop for each request of the leader. An idle timer polls now, and so needs no wake-up of its own. */
    void pollIfIdle() {
        if (pollsUntilIdle.get() == 0) {
            poll(OVERDUE);
        }
    }

    private void poll(Duration idleDelay) {
        next.cancel(false);
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("Failed to poll the cache", e);
        } finally {
            Duration delay = pollsUntilIdle.updateAndGet(left -> Math.max(0, left - 1)) == 0 ? idleDelay : INTERVAL;
            next = loop.schedule(() -> poll(IDLE_INTERVAL), delay.toNanos(), TimeUnit.NANOSECONDS);
        }
    }
}
