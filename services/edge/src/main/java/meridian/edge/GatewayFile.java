package meridian.edge;

import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.server.Tasks;
import meridian.server.config.ConfigFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a gateway from a file, and reloads it on change. An invalid change is logged once, and the previous
 * configuration stays.
 */
public final class GatewayFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayFile.class);
    private static final long POLL_SECONDS = 1;

    private final Path file;
    private final Disk disk;
    private final Gateway gateway;
    private final ScheduledExecutorService looking =
            Executors.newSingleThreadScheduledExecutor(Tasks.virtualThreads("edge-config"));
    private Bytes found;
    private Bytes used;
    private boolean isLost;

    private GatewayFile(Path file, Bytes content, Gateway gateway, Disk disk) {
        this.file = file;
        this.found = content;
        this.used = content;
        this.gateway = gateway;
        this.disk = disk;
    }

    /**
     * @throws IllegalArgumentException with all errors in the file, or if a resource is unavailable
     * @throws UncheckedIOException if the file cannot be read
     */
    public static GatewayFile follow(Path file, GatewayContext context) {
        Disk disk = context.environment().disk();
        Bytes content = Bytes.wrap(disk.read(file));
        GatewayFile followed = new GatewayFile(file, content, Gateway.start(parse(file, content), context), disk);
        followed.looking.scheduleWithFixedDelay(followed::poll, POLL_SECONDS, POLL_SECONDS, TimeUnit.SECONDS);
        return followed;
    }

    /** @throws IllegalArgumentException with all errors in the file */
    public static GatewayConfig read(Path file, Disk disk) {
        return parse(file, Bytes.wrap(disk.read(file)));
    }

    private static GatewayConfig parse(Path file, Bytes content) {
        return ConfigFile.read(
                new String(content.array(), StandardCharsets.UTF_8),
                file.toAbsolutePath().resolveSibling(""),
                Machine::variable,
                GatewayConfig::read);
    }

    public Gateway gateway() {
        return gateway;
    }

    /** A file may be read half-written, so a change counts only when it is read twice. */
    synchronized void poll() {
        Bytes before = found;
        found = find();
        if (found.equals(before) && !found.equals(used)) {
            used = found;
            use(found);
        }
    }

    private Bytes find() {
        try {
            Bytes content = Bytes.wrap(disk.read(file));
            isLost = false;
            return content;
        } catch (UncheckedIOException e) {
            if (!isLost) {
                LOG.warn("Failed to read {}; keeping the previous configuration: {}", file, e.getMessage());
            }
            isLost = true;
            return used;
        }
    }

    private void use(Bytes content) {
        try {
            gateway.apply(parse(file, content));
            LOG.info("Reloaded {}", file);
        } catch (IllegalArgumentException e) {
            LOG.warn("Failed to reload {}; keeping the previous configuration:\n{}", file, e.getMessage());
        }
    }

    @Override
    public void close() {
        looking.shutdownNow();
        gateway.close();
    }
}
