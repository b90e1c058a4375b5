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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Something that is read from elsewhere again and again, in the background. When that fails, what was read before stays.
 *
 * @param <T> what is made of it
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
     * @param what for messages
     * @param parser throws {@link IllegalArgumentException} with a sentence that tells no secret
     * @param changed told after there is something new
     * @param soonest how long after one reading somebody may cause the next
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
        this.thread = Thread.ofVirtual().name("edge-refresh").unstarted(this::run);
    }

    /** Where it is read from; on a thread that may wait. */
    interface Source extends AutoCloseable {
        byte[] read() throws IOException, InterruptedException;

        @Override
        default void close() {}
    }

    /**
     * Reads it now, so that a mistake in it is noticed while somebody looks, and then in the background.
     *
     * @throws IllegalArgumentException when it cannot be used
     */
    PeriodicRefresh<T> startNow() {
        try {
            read();
        } catch (IOException | UncheckedIOException e) {
            throw new IllegalArgumentException(what + " cannot be read: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalArgumentException(what + " was not read: somebody stopped it", e);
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

    /** Completes once it was read again, or at once if that was only lately. */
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
            // It was closed; nobody shall wait for it any longer.
            begin().complete(null);
        }
    }

    private void readAgain() throws InterruptedException {
        CompletableFuture<?> now = begin();
        try {
            read();
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            if (!thread.isInterrupted()) {
                LOG.warn("{} cannot be used, so what was read before stays: {}", what, e.toString());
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
