package meridian.backup;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import meridian.backup.repository.BackupWriter;
import meridian.base.Ticker;

/** Counts a task's bytes, limits their rate, and stops the task once it is canceled. */
final class Meter implements BackupWriter.Listener {
    private static final long PAUSE_NANOS = Duration.ofMillis(10).toNanos();
    private static final long BURST_NANOS = Duration.ofMillis(250).toNanos();

    private final Ticker ticker;
    private final LongSupplier bytesPerSecond;
    private final BooleanSupplier canceled;
    private final AtomicLong bytes = new AtomicLong();
    private volatile String item = "";
    private volatile long totalBytes;

    /** When the bytes so far are within the rate. */
    private long dueNanos;

    /** @param bytesPerSecond 0 for no limit */
    Meter(Ticker ticker, LongSupplier bytesPerSecond, BooleanSupplier canceled) {
        this.ticker = ticker;
        this.bytesPerSecond = bytesPerSecond;
        this.canceled = canceled;
        this.dueNanos = ticker.nanos();
    }

    void expect(long total) {
        totalBytes = total;
    }

    @Override
    public void begin(String next) {
        item = next;
    }

    @Override
    public void read(long more) {
        skipped(more);
        long rate = bytesPerSecond.getAsLong();
        if (rate > 0) {
            dueNanos = Math.max(dueNanos, ticker.nanos() - BURST_NANOS) + TimeUnit.SECONDS.toNanos(more) / rate;
            while (dueNanos - ticker.nanos() > PAUSE_NANOS) {
                LockSupport.parkNanos(PAUSE_NANOS);
                requireWanted();
            }
        }
    }

    @Override
    public void skipped(long more) {
        requireWanted();
        bytes.addAndGet(more);
    }

    void requireWanted() {
        if (canceled.getAsBoolean() || Thread.currentThread().isInterrupted()) {
            throw new CancellationException("The task was canceled.");
        }
    }

    BackupApi.Progress progress() {
        return new BackupApi.Progress(item, bytes.get(), totalBytes);
    }
}
