package meridian.base;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Asynchronous line log with rotation. A full file gets the suffix {@code .1}, the previous one {@code .2} and so on.
 * Entries go through a bounded queue, and when that is full the file records how many were lost. A process crash loses
 * the queue, a machine crash also the unsynced data.
 *
 * @param <T> the entry type
 */
public final class LineLog<T> implements AutoCloseable {
    private static final int WRITTEN_AT_ONCE = 256;
    private static final long RETRY_MILLIS = 200;
    private static final long CLOSING_MILLIS = 2_000;

    private final Path path;
    private final Path folder;
    private final Bounds bounds;
    private final Disk disk;
    private final Format<T> format;
    private final Consumer<RuntimeException> error;

    /** An empty element wakes the writer when the log is closed. */
    private final BlockingQueue<Optional<T>> waiting;

    private final AtomicLong lost = new AtomicLong();
    private final Thread writer;
    private volatile boolean closed;

    // Confined to the writer thread.
    private Disk.Appender file;
    private long size;
    /** Whether the previous and the current write failed. */
    private boolean wasFailing;

    private boolean isFailing;

    /** Whether the file ends in a partial line, which would corrupt the next one. */
    private boolean torn;

    /**
     * Size limits.
     *
     * @param fileMax bytes at which a file is rotated
     * @param filesKept the number of rotated files to keep
     * @param waitingMax maximum queued entries; further ones are dropped and counted
     */
    public record Bounds(long fileMax, int filesKept, int waitingMax) {}

    /**
     * Formats entries; each line ends with a newline.
     *
     * @param <T> the entry type
     */
    public interface Format<T> {
        void append(StringBuilder lines, T entry);

        void appendLost(StringBuilder lines, long missing);
    }

    private LineLog(Path path, Bounds bounds, Disk disk, Format<T> format, Consumer<RuntimeException> error) {
        this.path = path.toAbsolutePath();
        this.folder = this.path.resolveSibling("");
        this.bounds = bounds;
        this.disk = disk;
        this.format = format;
        this.error = error;
        this.waiting = new ArrayBlockingQueue<>(bounds.waitingMax());
        disk.createFolders(folder);
        this.size = disk.exists(path) ? disk.size(path) : 0;
        this.file = disk.exists(path) ? disk.append(path) : disk.create(path);
        this.torn = size > 0 && disk.read(path, size - 1, 1)[0] != '\n';
        this.writer =
                Thread.ofPlatform().daemon().name("log-" + path.getFileName()).unstarted(this::run);
    }

    /** @param error called when entries could not be written, which are counted as lost */
    public static <T> LineLog<T> open(
            Path path, Bounds bounds, Disk disk, Format<T> format, Consumer<RuntimeException> error) {
        LineLog<T> log = new LineLog<>(path, bounds, disk, format, error);
        log.writer.start();
        return log;
    }

    public void write(T entry) {
        if (closed || !waiting.offer(Optional.of(entry))) {
            lost.incrementAndGet();
        }
    }

    private void run() {
        List<Optional<T>> batch = new ArrayList<>(WRITTEN_AT_ONCE);
        while (!closed || !waiting.isEmpty()) {
            try {
                if (lost.get() == 0) {
                    batch.add(waiting.take());
                } else {
                    Optional.ofNullable(waiting.poll(RETRY_MILLIS, TimeUnit.MILLISECONDS))
                            .ifPresent(batch::add);
                }
                waiting.drainTo(batch, WRITTEN_AT_ONCE - 1);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                break;
            }
            write(batch.stream().flatMap(Optional::stream).toList());
            batch.clear();
        }
        write(List.of());
        attempt(file::close);
    }

    private void write(List<T> batch) {
        long missing = lost.getAndSet(0);
        StringBuilder lines = new StringBuilder();
        boolean written = attempt(() -> {
            batch.forEach(entry -> format.append(lines, entry));
            if (missing > 0) {
                format.appendLost(lines, missing);
            }
            if (!lines.isEmpty()) {
                write(lines.toString().getBytes(StandardCharsets.UTF_8));
            }
        });
        if (!written) {
            lost.addAndGet(missing + batch.size());
        }
        if (!lines.isEmpty()) {
            wasFailing = isFailing;
            isFailing = false;
        }
    }

    /** An I/O error is not fatal: the disk may recover for the next entries. It is reported once, not for each line. */
    private boolean attempt(Runnable work) {
        try {
            work.run();
            return true;
        } catch (RuntimeException e) {
            if (!wasFailing && !isFailing) {
                error.accept(e);
            }
            isFailing = true;
            return false;
        }
    }

    private void write(byte[] bytes) {
        if (size > 0 && size + bytes.length > bounds.fileMax()) {
            attempt(this::rotate);
        }
        if (torn) {
            file.write(new byte[] {'\n'});
        }
        torn = true;
        file.write(bytes);
        torn = false;
        size += bytes.length;
    }

    /** Leaves a file open for writing, whichever step fails. */
    private void rotate() {
        if (disk.exists(path)) {
            setAside();
        }
        Disk.Appender full = file;
        file = disk.create(path);
        size = 0;
        torn = false;
        full.force();
        full.close();
        disk.forceFolder(folder);
    }

    private void setAside() {
        for (int i = bounds.filesKept() - 1; i >= 1; i--) {
            if (disk.exists(rotated(i))) {
                disk.rename(rotated(i), rotated(i + 1));
            }
        }
        disk.rename(path, rotated(1));
        // Treat it as full, even if no new file can be created now.
        size = bounds.fileMax();
    }

    private Path rotated(int number) {
        return path.resolveSibling(path.getFileName() + "." + number);
    }

    /** Flushes queued entries. */
    @Override
    public void close() {
        closed = true;
        var _ = waiting.offer(Optional.empty()); // If the queue is full, the writer is awake.
        try {
            writer.join(CLOSING_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
