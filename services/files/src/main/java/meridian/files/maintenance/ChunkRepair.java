package meridian.files.maintenance;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.files.chunk.Blob;
import meridian.files.chunk.BlobId;
import meridian.files.chunk.ChunkId;
import meridian.files.chunk.Volumes;
import meridian.files.meta.BodyPart;
import meridian.files.meta.MetaStore;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.Tables;

/**
 * Reconciles this node's chunks with the metadata: restores missing ones, and eventually collects garbage. Not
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
    private long scrubbedMillis;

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
        this.scrubbedMillis = objects.ports().clock().unixMillis();
    }

    /** @param scrubAll if false, each chunk is scrubbed once a month */
    public Report run(boolean scrubAll) {
        meta.catchUp();
        objects.epochs().rotate();
        long now = objects.ports().clock().unixMillis();
        long collected = volumes.pages()
                .mapToLong(page -> {
                    page.stream()
                            .filter(chunk -> scrubAll
                                    || Math.floorMod(chunk.blob().attempt() - scrubbedMillis, SCRUB_PERIOD.toMillis())
                                            < now - scrubbedMillis)
                            .forEach(volumes::scrub);
                    return collect(page);
                })
                .sum();
        scrubbedMillis = now;
        deadSince.values().removeIf(since -> since == COLLECTED);
        Map<Boolean, Long> restored = meta.all(Tables.PARTS)
                .map(BodyPart::of)
                .map(this::placed)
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

    /** The order matters: the chunks, then a read barrier, then the epoch, then the row. */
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
                .filter(row -> BodyPart.of(row).blob().id().equals(blob))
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
     * A node adds itself where a replica is missing: first the row, then the data. No node is removed from a row: one
     * that seems to have left may only have joined recently.
     */
    private Blob placed(BodyPart part) {
        if (part.blob().nodes().contains(self)) {
            return part.blob();
        }
        Blob wanted = new Blob(
                part.blob().id(),
                part.blob().size(),
                Stream.of(part.blob(), objects.blobs().place(part.blob(), part.home()))
                        .flatMap(each -> each.nodes().stream())
                        .distinct()
                        .toList());
        if (!wanted.nodes().contains(self)) {
            return part.blob();
        }
        return meta.transact(txn -> {
            Optional<BodyPart> now = txn.get(part.key()).map(BodyPart::of);
            if (!now.equals(Optional.of(part))) {
                return now.orElse(part).blob();
            }
            txn.put(part.key(), part.with(wanted).encode());
            return wanted;
        });
    }
}
