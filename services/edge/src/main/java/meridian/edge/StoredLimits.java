package meridian.edge;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import meridian.base.Disk;
import meridian.base.Formats;
import meridian.component.Buckets;
import meridian.edge.balance.Algorithm;
import meridian.edge.guard.GuardConfig;
import meridian.edge.guard.RateConfig;
import meridian.edge.route.RouteConfig;
import meridian.edge.service.ServiceConfig;
import meridian.server.config.Checks;
import meridian.server.config.ConfigFile;
import meridian.server.config.Fields;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.Kinds;
import meridian.server.config.Tree;

/**
 * What a configuration in the store may name. The gateway reads and writes with the node's rights, and the user who wrote the
 * configuration may have none of them.
 *
 * @param folders all paths are below these; relative ones start at the first
 * @param buckets those that the routes of {@code edge.key} may serve
 */
public record StoredLimits(List<Path> folders, List<String> buckets) {
    /** A configuration may take this percentage of the heap before its first request. */
    private static final int HEAP_PERCENT = 15;

    // Estimates of what the gateway allocates.
    private static final long ROUTE_BYTES = 4 << 10;
    private static final long SERVICE_BYTES = 16 << 10;
    private static final long MAGLEV_TABLE_BYTES = 256 << 10;
    private static final long ENDPOINT_BYTES = 4 << 10;
    private static final long THREAD_BYTES = 256 << 10;
    private static final long RATE_CLIENT_BYTES = 16;
    private static final long LOG_LINE_BYTES = 256;

    public StoredLimits {
        folders = List.copyOf(folders);
        buckets = List.copyOf(buckets);
    }

    static StoredLimits read(Fields section) {
        return new StoredLimits(
                section
                        .values(
                                "folders",
                                Kinds.FILE,
                                "The folders whose files `edge.key` and applications may name: static files, certificates, access logs. Relative paths there start at the first. Their authors can serve and overwrite all of these files.")
                        .stream()
                        .map(section.folder()::resolve)
                        .toList(),
                section.values("buckets", Kinds.TEXT, "The buckets that the routes of `edge.key` may serve."));
    }

    /** @throws InvalidConfigException if the tree is invalid, or names a path outside the folders */
    <T> T read(Tree tree, Disk disk, Fields.Part<T> part) {
        return ConfigFile.readConfined(
                tree,
                folders.isEmpty() ? Path.of("") : folders.getFirst(),
                path -> contains(path, disk)
                        ? Optional.empty()
                        : Optional.of(
                                path + " is not below a folder that edge.folders names in the node's configuration"),
                part);
    }

    private boolean contains(Path path, Disk disk) {
        try {
            Path real = disk.withoutLinks(path);
            // A ".." remains after a folder that does not exist yet.
            return StreamSupport.stream(real.spliterator(), false)
                            .noneMatch(name -> name.toString().equals(".."))
                    && folders.stream()
                            .flatMap(folder -> disk.find(folder).stream())
                            .anyMatch(folder -> real.startsWith(folder.real()));
        } catch (UncheckedIOException _) {
            return false;
        }
    }

    /**
     * @param ofApplications only root can apply these, who may read every bucket
     * @throws InvalidConfigException if a route serves another bucket
     */
    void requireBuckets(List<RouteConfig> ofKey, List<RouteConfig> ofApplications) {
        Checks checks = new Checks();
        ofKey.stream()
                .flatMap(route -> route.bucket().stream())
                .forEach(bucket -> checks.unless(
                        buckets.contains(bucket),
                        "bucket " + bucket + " is not among edge.buckets in the node's configuration"));
        ofApplications.stream()
                .flatMap(route -> route.bucket().stream())
                .forEach(bucket ->
                        checks.unless(!bucket.equals(Buckets.SYSTEM), "bucket " + bucket + " cannot be served"));
        checks.done();
    }

    /**
     * Every node applies a stored configuration, and does so again at each start, so one that exhausts the heap would stop them all for
     * good.
     *
     * @throws InvalidConfigException if it needs too much of this heap
     */
    static void requireMemory(GatewayConfig config, long heapBytes) {
        long bytes = ROUTE_BYTES * config.routes().size()
                + THREAD_BYTES * config.loops().threads()
                + config.accessLog()
                        .map(log -> LOG_LINE_BYTES * log.waitingMax())
                        .orElse(0L)
                + config.services().values().stream()
                        .mapToLong(StoredLimits::bytes)
                        .sum()
                + Stream.concat(
                                Stream.of(config.guard()),
                                config.routes().stream().flatMap(route -> route.guard().stream()))
                        .mapToLong(StoredLimits::bytes)
                        .sum();
        long max = heapBytes / 100 * HEAP_PERCENT;
        if (bytes > max) {
            throw InvalidConfigException.at(
                    0,
                    "",
                    "the configuration needs about " + Formats.bytes(bytes)
                            + " of memory, and may have " + Formats.bytes(max)
                            + ": lower clients-max, waiting-max or threads, or give the nodes a larger heap");
        }
    }

    private static long bytes(ServiceConfig service) {
        return SERVICE_BYTES
                + ENDPOINT_BYTES * service.endpoints().size()
                + (service.balance().by() == Algorithm.MAGLEV ? MAGLEV_TABLE_BYTES : 0);
    }

    private static long bytes(GuardConfig guard) {
        return RATE_CLIENT_BYTES
                        * guard.rates().stream()
                                .mapToLong(RateConfig::clientsMax)
                                .sum()
                + guard.basic()
                        .map(basic -> RATE_CLIENT_BYTES * basic.clientsMax() + THREAD_BYTES * basic.threads())
                        .orElse(0L)
                + guard.jwt()
                        .map(jwt -> THREAD_BYTES * jwt.threads() + jwt.keysBytesMax())
                        .orElse(0L);
    }
}
