package meridian.telemetry.store;

import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.cluster.ResourceId;
import meridian.component.Buckets;
import meridian.component.NodeContext;
import meridian.component.ObjectCache;
import meridian.component.ObjectSource;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.telemetry.api.TelemetryTable;
import meridian.telemetry.api.TimeRange;
import meridian.telemetry.spec.Tenants;

/** Lists, writes and fetches {@link Part}s. Methods block. */
public final class PartStore {
    /** Each application that has parts has a key here, so that a cluster without telemetry never opens the bucket. */
    static final String USED = "used/";

    private static final int ATTEMPTS_MAX = 8;
    private static final int TRANSFERS_MAX = 8;

    private final NodeContext node;
    private final Disk disk;
    private final Tenants tenants;
    private final Path cacheFolder;
    private final ObjectCache cache;

    /** A merge or the retention has deleted a part since it was listed. */
    static final class Replaced extends RuntimeException {}

    public PartStore(NodeContext node, Tenants tenants, Path cacheFolder, long cacheBytes) {
        this.tenants = tenants;
        this.node = node;
        this.disk = node.environment().disk();
        this.cacheFolder = cacheFolder;
        this.cache = new ObjectCache(disk, "telemetry.cache-size", cacheBytes).obeying(node.residencies());
        disk.delete(cacheFolder);
    }

    private Buckets buckets() {
        return node.services()
                .find(Buckets.class)
                .orElseThrow(() -> new Refusal(
                        UNAVAILABLE, "Telemetry is stored in a bucket, and this node has none: see files.startup."));
    }

    public Set<String> applications() {
        return node.state().texts(USED).keySet();
    }

    private boolean isUsedBy(String application) {
        return node.state().get(Bytes.utf8(USED + application)).isPresent();
    }

    /** It must precede an application's first part. */
    void prepare(String application) {
        if (node.restore().isPending(Buckets.BACKUP_KIND, Buckets.SYSTEM)) {
            throw new Refusal(UNAVAILABLE, "The cluster is being restored.");
        }
        if (!isUsedBy(application)) {
            buckets().create(Buckets.SYSTEM);
            node.state().update(txn -> txn.put(Bytes.utf8(USED + application), Bytes.EMPTY));
        }
    }

    void forget(String application) {
        node.state().update(txn -> txn.delete(Bytes.utf8(USED + application)));
    }

    /** Returns the parts with this prefix, covered ones too. */
    List<Part> list(String application, String prefix) {
        return !isUsedBy(application)
                ? List.of()
                : buckets().list(Buckets.SYSTEM, prefix, "", 2 * PartPlans.PARTS_MAX).stream()
                        .flatMap(key -> Part.parse(key).stream())
                        .toList();
    }

    /** Returns those that are neither covered nor of a deleted application with the same name. */
    List<Part> activeOf(List<Part> listed) {
        return Part.active(listed).stream()
                .filter(part -> part.receivedMillis() >= tenants.createdMillis(part.application()))
                .toList();
    }

    public List<Part> active(String application) {
        return activeOf(list(application, Part.prefix(application)));
    }

    /** Returns the parts that may have rows in the range. The newest come first, since they are merged soonest. */
    List<Part> active(String application, TelemetryTable table, TimeRange range) {
        return activeOf(list(application, Part.prefix(application, table))).stream()
                .filter(part -> part.overlaps(range))
                .sorted(Comparator.comparingLong(part -> -part.range().to()))
                .toList();
    }

    void put(Part part, Path file) {
        buckets().put(Buckets.SYSTEM, part.key(), disk.stream(file), part.bytes());
    }

    void delete(List<Part> parts) {
        inParallel(parts, part -> buckets().delete(Buckets.SYSTEM, part.key()));
    }

    /** Returns when all have ended, also after a failure. Each request to the bucket may take several round trips between regions. */
    static <T> void inParallel(List<T> items, Consumer<T> work) {
        Queue<T> left = new ConcurrentLinkedQueue<>(items);
        Runnable loop =
                () -> Stream.generate(left::poll).takeWhile(Objects::nonNull).forEach(work);
        try {
            CompletableFuture.allOf(items.stream()
                            .limit(TRANSFERS_MAX)
                            .map(_ -> Tasks.run(loop))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Runs work that lists and reads parts, and repeats it if one of them was {@link Replaced}. */
    static <T> T retrying(Supplier<T> work) {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            try {
                return work.get();
            } catch (Replaced _) {
                // What was fetched is in the cache now, so the next attempt is faster.
            }
        }
        throw new Refusal(UNAVAILABLE, "The files are being replaced faster than they can be read; try again.");
    }

    /** See {@link Telemetry#fetch}. */
    public <T> List<T> fetch(
            String application, TelemetryTable table, long sinceMillis, Function<String, Optional<T>> fetch) {
        return retrying(() -> active(application, table, new TimeRange(sinceMillis, Long.MAX_VALUE)).stream()
                .map(part -> read(part, fetch))
                .toList());
    }

    private <T> T read(Part part, Function<String, Optional<T>> fetch) {
        try {
            return fetch.apply(part.key()).orElseThrow(Replaced::new);
        } catch (UncheckedIOException e) {
            throw buckets().list(Buckets.SYSTEM, part.key(), "", 1).isEmpty() ? new Replaced() : e;
        }
    }

    /** Runs the work on local copies of the parts, in their order. */
    <T> T withFiles(List<Part> parts, Function<List<String>, T> work) {
        if (node.diskAlarm().wasAtReserve()) {
            evictCopies();
        }
        Queue<ObjectCache.Entry> pinned = new ConcurrentLinkedQueue<>();
        Map<Part, String> files = new ConcurrentHashMap<>();
        try {
            inParallel(
                    parts,
                    part -> files.put(part, read(part, key -> {
                        Supplier<ObjectSource.StoredObject> object = () -> node.services()
                                .use(ObjectSource.class)
                                .find(Buckets.SYSTEM, key)
                                .orElseThrow(Replaced::new);
                        ObjectCache.Entry entry =
                                cache.pin(cacheFolder, key, part.bytes()).of(Tenants.id(part.application()));
                        pinned.add(entry);
                        return Optional.of(
                                entry.fill(object, this::requireDiskSpace).toString());
                    })));
            return work.apply(parts.stream().map(files::get).toList());
        } finally {
            pinned.forEach(cache::unpin);
        }
    }

    void requireDiskSpace() {
        if (node.diskAlarm().reserve().available() < 0) {
            throw new Refusal(UNAVAILABLE, "The disk is full, except for node.disk-reserve.");
        }
    }

    void evictCopies() {
        var _ = cache.evictUnused();
    }

    public List<ResourceId> cachedResources() {
        return cache.resources();
    }
}
