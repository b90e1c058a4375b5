package meridian.telemetry.ingest;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import meridian.base.Environment;
import meridian.component.NodeContext;
import meridian.server.Tasks;
import meridian.telemetry.api.Payload;
import meridian.telemetry.spec.TelemetryConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a {@link Spool} for each application within a common limit. Each has its own job that empties it, so none waits for another's backlog. */
public final class Spools implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Spools.class);
    private static final int SHARES = 4;

    /** A shorter failure, such as an election, does not show in the status. */
    private static final Duration STUCK_AFTER = Duration.ofSeconds(20);

    private final NodeContext node;
    private final TelemetryConfig config;
    private final Path folder;
    private final String name;
    private final Destination destination;
    private final Map<String, Spool> spools = new ConcurrentHashMap<>();
    private final Map<String, Failure> failures = new ConcurrentHashMap<>();

    /** Takes the segments of an application, one at a time. It gets a segment again until it returns, and perhaps after a crash. */
    public interface Destination {
        void take(String application, Spool.Segment segment, Iterable<Payload> payloads)
                throws IOException, InterruptedException;
    }

    private record Failure(long sinceNanos, String message) {}

    /** @param name of its folder and its jobs */
    public Spools(NodeContext node, TelemetryConfig config, Path parent, String name, Destination destination) {
        this.node = node;
        this.config = config;
        this.folder = parent.resolve(name);
        this.name = name;
        this.destination = destination;
        node.environment().disk().walk(folder).stream()
                .map(folder::relativize)
                .filter(file -> file.getNameCount() == 2)
                .forEach(file -> of(file.getName(0).toString()));
    }

    private Spool of(String application) {
        return spools.computeIfAbsent(application, _ -> {
            Environment machine = node.environment();
            String stream = "%011x%08x".formatted(machine.clock().unixMillis(), (int)
                    machine.randomness().nextLong());
            Spool spool = new Spool(machine.disk(), node.encryption(), folder.resolve(application), stream);
            node.jobs().every(name, config.flushInterval(), () -> drain(application, spool));
            return spool;
        });
    }

    /** Returns when the payload is on the disk, or false if there is no room for it. */
    boolean offer(String application, Payload payload) {
        Spool spool = of(application);
        boolean hasRoom = spool.bytes() < config.spoolSize() / SHARES && bytes() < config.spoolSize();
        if (hasRoom) {
            spool.append(payload);
        }
        return hasRoom;
    }

    private void drain(String application, Spool spool) throws InterruptedException {
        try {
            boolean hasSealed = false;
            for (var next = spool.oldest(false); next.isPresent() || !hasSealed; next = spool.oldest(false)) {
                if (next.isEmpty()) {
                    hasSealed = true;
                    next = spool.oldest(true);
                }
                if (next.isPresent()) {
                    destination.take(application, next.get(), spool.read(next.get()));
                    spool.delete(next.get());
                    failures.remove(application);
                }
            }
        } catch (IOException | RuntimeException e) {
            Tasks.report(e);
            // The status needs no login, so it must not name the application.
            Failure now = new Failure(
                    node.environment().ticker().nanos(), Tasks.messageOf(e).replace("/" + application + "/", "/…/"));
            if (failures.merge(application, now, (first, last) -> new Failure(first.sinceNanos, last.message))
                    .equals(now)) {
                LOG.info("Failed to {} the telemetry of {}, and will retry: {}", name, application, Tasks.messageOf(e));
            }
        }
    }

    /** Returns those that have telemetry waiting. */
    public Stream<String> applications() {
        return spools.entrySet().stream()
                .filter(each -> each.getValue().bytes() > 0)
                .map(Map.Entry::getKey);
    }

    public long bytes() {
        return spools.values().stream().mapToLong(Spool::bytes).sum();
    }

    /** Returns why a spool has not been emptied for some time. */
    public Optional<String> error() {
        return failures.values().stream()
                .filter(each ->
                        node.environment().ticker().since(each.sinceNanos).compareTo(STUCK_AFTER) > 0)
                .map(Failure::message)
                .findFirst();
    }

    @Override
    public void close() {
        spools.values().forEach(Spool::close);
    }
}
