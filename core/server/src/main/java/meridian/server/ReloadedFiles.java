package meridian.server;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import meridian.base.Bytes;
import meridian.base.Disk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hot reload for TLS and anything else built from files: it is rebuilt when they change, without a restart. Unusable
 * files are reported once, and the previous value stays in use.
 */
public final class ReloadedFiles<T> implements AutoCloseable {
    static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(ReloadedFiles.class);

    private final String setting;
    private final List<Path> files;
    private final Disk disk;
    private final Builder<T> builder;
    private final CountDownLatch closed = new CountDownLatch(1);
    private FileContents found;
    private FileContents used;
    private volatile T current;

    /** Builds the value from the files' contents. */
    @FunctionalInterface
    public interface Builder<T> {
        T build(FileContents contents) throws GeneralSecurityException, SSLException;
    }

    private ReloadedFiles(String setting, Collection<Path> files, Disk disk, Builder<T> builder) {
        this.setting = setting;
        this.files = List.copyOf(files);
        this.disk = disk;
        this.builder = builder;
        this.found = read();
        this.used = found;
        try {
            this.current = builder.build(found);
        } catch (GeneralSecurityException | SSLException | RuntimeException e) {
            throw new IllegalArgumentException(
                    setting + " cannot be used: " + e.getMessage() + "; check that certificates and keys are PEM files"
                            + " without a password that belong together " + files,
                    e);
        }
    }

    /**
     * @param setting the files' name in the configuration
     * @throws IllegalArgumentException if the files cannot be used
     */
    public static <T> ReloadedFiles<T> open(String setting, Collection<Path> files, Disk disk, Builder<T> builder) {
        return open(setting, files, disk, builder, INTERVAL);
    }

    /** @param interval how often it polls the files for changes */
    public static <T> ReloadedFiles<T> open(
            String setting, Collection<Path> files, Disk disk, Builder<T> builder, Duration interval) {
        ReloadedFiles<T> opened = new ReloadedFiles<>(setting, files, disk, builder);
        if (!files.isEmpty()) {
            Tasks.startService("reload-files", () -> opened.watch(interval.toNanos()));
        }
        return opened;
    }

    private void watch(long intervalNanos) {
        try {
            while (!closed.await(intervalNanos, TimeUnit.NANOSECONDS)) {
                poll();
            }
        } catch (InterruptedException _) {
            // This thread is only interrupted at shutdown.
        }
    }

    public T current() {
        return current;
    }

    /** Files that are still being replaced may not match yet, so only contents seen twice are used. */
    void poll() {
        FileContents before = found;
        found = read();
        if (!found.equals(before) || found.equals(used)) {
            return;
        }
        used = found;
        try {
            current = builder.build(found);
            LOG.info("the files of {} have changed, and were read again {}", setting, files);
        } catch (GeneralSecurityException | SSLException | RuntimeException e) {
            LOG.warn(
                    "the files of {} have changed and cannot be used; those before stay in use: {}",
                    setting,
                    e.toString());
        }
    }

    private FileContents read() {
        Map<Path, Bytes> contents = new HashMap<>();
        for (Path file : files) {
            try {
                if (disk.exists(file)) {
                    contents.put(file, Bytes.wrap(disk.read(file)));
                }
            } catch (UncheckedIOException e) {
                LOG.debug("cannot read {}", file, e);
            }
        }
        return new FileContents(contents);
    }

    /** Stops polling the files. */
    @Override
    public void close() {
        closed.countDown();
    }
}
