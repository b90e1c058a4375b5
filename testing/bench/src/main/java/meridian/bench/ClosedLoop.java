package meridian.bench;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import meridian.base.Ticker;
import meridian.bench.report.Errors;
import meridian.bench.report.Window;
import org.HdrHistogram.Recorder;

/**
 * Closed-loop load generator: each client sends its next request when the last response arrives, on the thread that
 * received it.
 *
 * <p>Such a loop slows down with the system, so a stall counts once per client and not once per request that an open
 * loop would have sent meanwhile (coordinated omission). That is fair between two systems under the same loop, but not
 * what independent users see.
 */
public final class ClosedLoop implements AutoCloseable {
    private static final Duration PAUSE_AFTER_ERROR = Duration.ofMillis(10);
    private static final Duration LAST_RESPONSE_TIMEOUT = Duration.ofSeconds(30);
    private static final long LATENCY_NANOS_MIN = 1_000;
    private static final long LATENCY_NANOS_MAX = Duration.ofMinutes(2).toNanos();
    private static final int SIGNIFICANT_DIGITS = 3;

    private final Ticker ticker;
    private final Recorder latencies = new Recorder(LATENCY_NANOS_MIN, LATENCY_NANOS_MAX, SIGNIFICANT_DIGITS);
    private final Errors errors = new Errors();
    private final CountDownLatch unfinished;
    private final ScheduledExecutorService pauses = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("bench-pause").factory());
    private long windowOpenedNanos;
    private volatile boolean open = true;

    private ClosedLoop(int clients, Ticker ticker) {
        this.ticker = ticker;
        this.unfinished = new CountDownLatch(clients);
        this.windowOpenedNanos = ticker.nanos();
    }

    /** Starts all clients. The caller closes the loop, before the connections. */
    public static ClosedLoop start(List<Operation> operations, Ticker ticker) {
        ClosedLoop loop = new ClosedLoop(operations.size(), ticker);
        operations.forEach(operation -> loop.new Client(operation).next());
        return loop;
    }

    /** Runs the clients for this long. Returns early, with true, when all are exhausted. */
    public boolean run(Duration duration) {
        try {
            return unfinished.await(duration.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchFailure("Interrupted while the load was running.", e);
        }
    }

    /** Resets the measurements. Only one thread opens and closes windows. */
    void openWindow() {
        closeWindow();
    }

    /** The measurements since the last window was opened or closed. */
    public Window closeWindow() {
        long now = ticker.nanos();
        Window window =
                new Window(latencies.getIntervalHistogram(), Duration.ofNanos(now - windowOpenedNanos), errors.drain());
        windowOpenedNanos = now;
        return window;
    }

    /** Waits a bounded time for the last responses. No client sends anything afterwards. */
    @Override
    public void close() {
        open = false;
        try {
            if (!unfinished.await(LAST_RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new BenchFailure(unfinished.getCount() + " clients got no response within "
                        + LAST_RESPONSE_TIMEOUT.toSeconds() + " s: see the logs of the nodes.");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            pauses.shutdownNow();
        }
    }

    private final class Client implements Completion {
        private final Operation operation;
        private long startedNanos;

        private Client(Operation operation) {
            this.operation = operation;
        }

        private void next() {
            if (!open) {
                unfinished.countDown();
                return;
            }
            startedNanos = ticker.nanos();
            operation.start(this);
        }

        @Override
        public void succeeded() {
            succeededAfter(ticker.nanos() - startedNanos);
        }

        @Override
        public void succeededAfter(long nanos) {
            latencies.recordValue(Math.min(nanos, LATENCY_NANOS_MAX));
            next();
        }

        /** Without the pause, an endpoint that is down would be retried in a busy, ever deeper recursion. */
        @Override
        public void failed(String reason) {
            errors.count(reason);
            if (open) {
                pauses.schedule(this::next, PAUSE_AFTER_ERROR.toMillis(), TimeUnit.MILLISECONDS);
            } else {
                unfinished.countDown();
            }
        }

        @Override
        public void exhausted() {
            unfinished.countDown();
        }
    }
}
