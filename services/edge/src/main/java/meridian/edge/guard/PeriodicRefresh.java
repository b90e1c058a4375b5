package meridian.edge.guard;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import meridian.base.Ticker;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value that is reloaded periodically in the background. If a reload fails, the previous value stays.
 *
 * @param <T> the parsed value
 */
final class PeriodicRefresh<T> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicRefresh.class);

    private final String what;
    private final Source source;
    private final Function<byte[], T> parser;
    private final Runnable changed;
    private final Duration every;
    private final long soonestNanos;
    private final Ticker ticker;
    private final Semaphore wanted = new Semaphore(0);
    private final Thread thread;
    private byte[] content = {};
    private volatile @Nullable T latest;
    private CompletableFuture<?> reading = new CompletableFuture<>();
    private long begun;

    /**
     * @param what its name in messages
     * @param parser throws {@link IllegalArgumentException} with a message that leaks no secret
     * @param changed called after the value has changed
     * @param soonest the minimum interval between on-demand reloads
     */
    PeriodicRefresh(
            String what,
            Source source,
            Function<byte[], T> parser,
            Runnable changed,
            Duration every,
            Duration soonest,
            Ticker ticker) {
        this.what = what;
        this.source = source;
        this.parser = parser;
        this.changed = changed;
        this.every = every;
        this.soonestNanos = soonest.toNanos();
        this.ticker = ticker;
        this.begun = ticker.nanos();
        this.thread = Tasks.service("edge-refresh", this::run);
    }

    /** The source of the value; called on a thread that may block. */
    interface Source extends AutoCloseable {
        byte[] read() throws IOException, InterruptedException;

        @Override
        default void close() {}
    }

    /**
     * Loads it now, so that errors surface at startup, and then in the background.
     *
     * @throws IllegalArgumentException if it cannot be used
     */
    PeriodicRefresh<T> startNow() {
        try {
            read();
        } catch (IOException | UncheckedIOException e) {
            throw new IllegalArgumentException(what + " cannot be read: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalArgumentException(what + " was not read: interrupted", e);
        }
        reading.complete(null);
        thread.start();
        return this;
    }

    PeriodicRefresh<T> start() {
        thread.start();
        return this;
    }

    Optional<T> latest() {
        return Optional.ofNullable(latest);
    }

    /** Completes after a reload, or at once if the last one was recent. */
    synchronized CompletableFuture<?> again() {
        if (reading.isDone() && ticker.nanos() - begun >= soonestNanos) {
            reading = new CompletableFuture<>();
            wanted.release();
        }
        return reading;
    }

    private void run() {
        try {
            if (latest == null) {
                readAgain();
            }
            while (!thread.isInterrupted()) {
                wanted.tryAcquire(every.toNanos(), TimeUnit.NANOSECONDS);
                readAgain();
            }
        } catch (InterruptedException e) {
            // It was closed, so release any waiters.
            begin().complete(null);
        }
    }

    private void readAgain() throws InterruptedException {
        CompletableFuture<?> now = begin();
        try {
            read();
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            if (!thread.isInterrupted()) {
                LOG.warn("{} cannot be used; keeping the previous version: {}", what, e.toString());
            }
        } finally {
            now.complete(null);
        }
    }

    private synchronized CompletableFuture<?> begin() {
        begun = ticker.nanos();
        if (reading.isDone()) {
            reading = new CompletableFuture<>();
        }
        return reading;
    }

    private void read() throws IOException, InterruptedException {
        byte[] read = source.read();
        if (latest == null || !Arrays.equals(read, content)) {
            latest = parser.apply(read);
            content = read;
            changed.run();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        source.close();
    }
}
