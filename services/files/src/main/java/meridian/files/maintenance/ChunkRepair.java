package meridian.files.maintenance;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.files.chunk.Blob;
import meridian.files.chunk.BlobId;
import meridian.files.chunk.ChunkId;
import meridian.files.chunk.ChunkPlacement;
import meridian.files.chunk.Volumes;
import meridian.files.meta.BodyPart;
import meridian.files.meta.MetaStore;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.Tables;
import meridian.store.KeyValue;

/**
 * Reconciles this node's chunks with the metadata: restores missing ones, takes and gives up its share, and eventually collects garbage. Not
 * thread-safe.
 */
public final class ChunkRepair {
    private static final Duration SCRUB_PERIOD = Duration.ofDays(30);
    private static final int SUSPECTS_MAX = 100_000;
    private static final long COLLECTED = Long.MIN_VALUE;
    private static final int RESTORES_AT_ONCE = 8;

    private final ObjectStore objects;
    private final MetaStore meta;
    private final Volumes volumes;
    private final NodeId self;
    private final Duration grace;
    private final Map<BlobId, Long> deadSince = new HashMap<>();

    /**
     * Result of a pass, in chunks.
     *
     * @param missing chunks that belong here but could not be fetched
     */
    public record Report(long restored, long missing, long collected, long liveBytes) {
        public static final Report NONE = new Report(0, 0, 0, 0);
    }

    /** @param grace how long garbage is kept for downloads in progress. No upload depends on it */
    public ChunkRepair(ObjectStore objects, Volumes volumes, NodeId self, Duration grace) {
        this.objects = objects;
        this.meta = objects.meta();
        this.volumes = volumes;
        this.self = self;
        this.grace = grace;
    }

    /**
     * @param scrubbedMillis the start of the last pass; 0 to scrub all chunks. Each chunk is due at one time of the month
     * @param diskFull while it is, this node takes only blobs that lack a replica
     */
    public Report run(long scrubbedMillis, BooleanSupplier diskFull) {
        meta.catchUp();
        objects.epochs().rotate();
        long now = objects.ports().clock().unixMillis();
        long collected = volumes.pages()
                .mapToLong(page -> {
                    page.stream()
                            .filter(chunk -> scrubbedMillis == 0
                                    || Math.floorMod(chunk.blob().attempt() - scrubbedMillis, SCRUB_PERIOD.toMillis())
                                            < now - scrubbedMillis)
                            .forEach(volumes::scrub);
                    return collect(page);
                })
                .sum();

        deadSince.values().removeIf(since -> since == COLLECTED);
        BiFunction<BlobId, String, List<NodeId>> targets = objects.blobs().targets();
        Map<Boolean, Long> restored = meta.all(Tables.PARTS)
                .map(row -> {
                    BodyPart part = BodyPart.of(row);
                    List<NodeId> wanted = targets.apply(part.blob().id(), part.home());
                    return replace(
                            row,
                            listed -> listed.blob().nodes().contains(self)
                                    ? released(listed.blob(), wanted)
                                    : adopted(listed, diskFull.getAsBoolean() ? List.of() : wanted));
                })
                .filter(blob -> blob.nodes().contains(self))
                .flatMap(blob -> blob.chunks().stream()
                        .filter(chunk -> !volumes.has(chunk))
                        .map(chunk -> Map.entry(blob, chunk)))
                .gather(Gatherers.mapConcurrent(
                        RESTORES_AT_ONCE, lack -> objects.blobs().restore(lack.getKey(), lack.getValue())))
                .collect(Collectors.partitioningBy(done -> done, Collectors.counting()));
        return new Report(
                restored.getOrDefault(true, 0L),
                restored.getOrDefault(false, 0L),
                collected,
                volumes.compact(Instant.ofEpochMilli(now)));
    }

    /** The order matters: the chunks, then a read barrier, then the epoch, then the row, which {@link MetaStore} reads no older. */
    private int collect(List<ChunkId> page) {
        meta.catchUp();
        Set<BlobId> dead = page.stream()
                .map(ChunkId::blob)
                .distinct()
                .filter(blob -> !objects.epochs().isLive(blob.epoch()) && !isReferenced(blob) && hasWaited(blob))
                .collect(Collectors.toSet());
        List<ChunkId> garbage =
                page.stream().filter(chunk -> dead.contains(chunk.blob())).toList();
        volumes.forget(garbage);
        return garbage.size();
    }

    private boolean isReferenced(BlobId blob) {
        return meta.get(Tables.part(blob.body(), blob.part()))
                .map(row -> BodyPart.of(row).blob())
                .filter(listed -> listed.id().equals(blob) && listed.nodes().contains(self))
                .isPresent();
    }

    private boolean hasWaited(BlobId blob) {
        if (deadSince.size() >= SUSPECTS_MAX && !deadSince.containsKey(blob)) {
            return true;
        }
        Ticker ticker = objects.ports().ticker();
        long since = deadSince.computeIfAbsent(blob, _ -> ticker.nanos());
        if (since != COLLECTED && ticker.since(since).compareTo(grace) < 0) {
            return false;
        }
        deadSince.put(blob, COLLECTED);
        return true;
    }

    /**
     * A node adds itself where a replica is missing or its share is: first the row, then the data. It removes no other node: one that
     * seems to have left may only have joined recently.
     */
    private List<NodeId> adopted(BodyPart part, List<NodeId> targets) {
        List<NodeId> wanted = targets.contains(self)
                ? List.of(self)
                : objects.blobs().place(part.blob(), part.home()).nodes();
        return Stream.concat(part.blob().nodes().stream(), wanted.stream().filter(_ -> wanted.contains(self)))
                .distinct()
                .toList();
    }

    /** A node removes itself once three others are listed and have the data. Its chunks are then garbage. */
    private List<NodeId> released(Blob blob, List<NodeId> targets) {
        boolean surplus = targets.size() == ChunkPlacement.REPLICAS
                && !targets.contains(self)
                && blob.nodes().containsAll(targets)
                && targets.stream().allMatch(node -> objects.blobs().isOn(node, blob));
        return blob.nodes().stream()
                .filter(node -> !(surplus && node.equals(self)))
                .toList();
    }

    /** Decides again if the row changes, so that two nodes cannot each rely on the other. Returns the blob as it is listed then. */
    private Blob replace(KeyValue row, Function<BodyPart, List<NodeId>> decide) {
        Blob scanned = BodyPart.of(row).blob();
        List<NodeId> nodes = decide.apply(BodyPart.of(row));
        if (nodes.equals(scanned.nodes())) {
            return scanned;
        }
        return meta.transact(txn -> {
            Optional<KeyValue> now = txn.get(row.key())
                    .filter(found -> BodyPart.of(found).blob().id().equals(scanned.id()));
            if (now.isEmpty()) {
                return new Blob(scanned.id(), scanned.size(), List.of());
            }
            BodyPart part = BodyPart.of(now.get());
            Blob wanted = new Blob(scanned.id(), scanned.size(), now.get().equals(row) ? nodes : decide.apply(part));
            txn.put(row.key(), part.with(wanted).encode());
            return wanted;
        });
    }
}
