package meridian.bench;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import meridian.base.Ticker;
import meridian.bench.report.Window;
import org.HdrHistogram.Recorder;

/** Traffic that one thread of this process makes. */
public abstract class LocalTraffic implements Traffic {
    private static final int DIGITS = 3;

    private final Ticker ticker;
    private final Recorder latencies = new Recorder(DIGITS);
    private final CountDownLatch closing = new CountDownLatch(1);
    private final String name;
    private Optional<Thread> thread = Optional.empty();
    private long opened;

    protected LocalTraffic(String name, Ticker ticker) {
        this.name = name;
        this.ticker = ticker;
        this.opened = ticker.nanos();
    }

    /** Begins. */
    public final LocalTraffic start() {
        thread = Optional.of(Thread.ofPlatform().name(name).start(this::go));
        return this;
    }

    /** Makes traffic as long as {@link #isWanted}. */
    protected abstract void go();

    protected final boolean isWanted() {
        return closing.getCount() > 0;
    }

    protected final long now() {
        return ticker.nanos();
    }

    /** So many operations have ended now that began then. */
    protected final void ended(long begin, int count) {
        latencies.recordValueWithCount(ticker.nanos() - begin, count);
    }

    @Override
    public final void run(Duration duration) {
        try {
            if (closing.await(duration.toNanos(), TimeUnit.NANOSECONDS)
                    || !thread.filter(Thread::isAlive).isPresent()) {
                throw new BenchFailure("The load has ended.");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchFailure("Interrupted while the load was running.", e);
        }
    }

    @Override
    public final void openWindow() {
        closeWindow();
    }

    @Override
    public final Window closeWindow() {
        long now = ticker.nanos();
        Window window = new Window(latencies.getIntervalHistogram(), Duration.ofNanos(now - opened), Map.of());
        opened = now;
        return window;
    }

    @Override
    public final List<Long> processIds() {
        return List.of(ProcessHandle.current().pid());
    }

    @Override
    public final void close() {
        closing.countDown();
        try {
            if (thread.isPresent()) {
                thread.get().join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
