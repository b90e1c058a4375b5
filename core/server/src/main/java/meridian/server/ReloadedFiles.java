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
 * TLS reload, and the same for whatever else is built from files: it is built again when they change, without a restart. Files that cannot be used are told of once, and what was built before stays.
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

    /** Builds it from what the files hold. */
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
     * @param setting what the files are called in the configuration
     * @throws IllegalArgumentException when the files cannot be used
     */
    public static <T> ReloadedFiles<T> open(String setting, Collection<Path> files, Disk disk, Builder<T> builder) {
        return open(setting, files, disk, builder, INTERVAL);
    }

    /** @param interval how often it looks whether the files have changed */
    public static <T> ReloadedFiles<T> open(
            String setting, Collection<Path> files, Disk disk, Builder<T> builder, Duration interval) {
        ReloadedFiles<T> opened = new ReloadedFiles<>(setting, files, disk, builder);
        if (!files.isEmpty()) {
            Thread.ofVirtual().name("reload-files").start(() -> opened.watch(interval.toNanos()));
        }
        return opened;
    }

    private void watch(long intervalNanos) {
        try {
            while (!closed.await(intervalNanos, TimeUnit.NANOSECONDS)) {
                poll();
            }
        } catch (InterruptedException _) {
            // Nobody but a process that ends interrupts this thread.
        }
    }

    public T current() {
        return current;
    }

    /** Files that are still being replaced do not belong together yet, so only what is found twice is used. */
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
                contents.put(file, Bytes.wrap(disk.read(file)));
            } catch (UncheckedIOException e) {
                LOG.debug("cannot read {}", file, e);
            }
        }
        return new FileContents(contents);
    }

    /** Looks at the files no more. */
    @Override
    public void close() {
        closed.countDown();
    }
}
